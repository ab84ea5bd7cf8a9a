# A site whose secrets are a private file of the device.

# site PATH: writes the folder `site`, whose `secrets` name PATH, and the key that signs it.
site() {
    mkdir -p site /etc/choria/ccm/keys
    quietly ccm bundle keygen -s site.key -p /etc/choria/ccm/keys/site.pub
    manifest site/manifest.yaml <<<'- file: [/srv/motd: {content: "Welcome\n"}, /srv/camera.conf: {content: "token={{ Data.token }}\n"}]'
    echo "  secrets: [$1]" >>site/manifest.yaml
}
# provision PATH: writes the device's secrets in the clear, as a factory does.
provision() { (umask 077; mkdir -p "${1%/*}"; echo 'data: {token: tok-4711-abcd}' >"$1"); }
# has_token: the site's file must have the secret, and be private.
has_token() { has_text /srv/camera.conf token=tok-4711-abcd; has_modes 600 /srv/camera.conf; }
