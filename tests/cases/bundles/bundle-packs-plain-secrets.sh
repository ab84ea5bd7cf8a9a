# The user packs a folder whose file of `secrets` is not encrypted.
# Right: ccm refuses, as it does for a manifest with another name.
. "$LIB/marked-site.sh"
. "$LIB/slips.sh"
trust_key; site plain; sed -i '/^ccm:/a\  secrets: [secrets.yaml]' site/manifest.yaml
echo 'data: {word: correct-horse}' | install -m 600 /dev/stdin site/secrets.yaml
ends 1 ccm bundle create site -o site.ccm --key site.key; has 'secrets.yaml is not encrypted'
[ ! -e site.ccm ] || fail "the bundle exists"
