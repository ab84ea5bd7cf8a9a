# A small site, and its signed bundle.
# site WORD: the folder `site` writes that word to /etc/mark.
site() {
    mkdir -p site; manifest site/manifest.yaml <<<'- file: [/etc/mark: {content: "{{ Data.word }}"}]'
    echo "data: {word: $1}" >>site/manifest.yaml
}
trust_key() { mkdir -p /etc/choria/ccm/keys; ends 0 ccm bundle keygen -s site.key -p /etc/choria/ccm/keys/site.pub; }
sign() { ends 0 ccm bundle create site -o "$1" --key site.key "${@:2}"; [ -s "$1" ] || fail "no bundle"; }
