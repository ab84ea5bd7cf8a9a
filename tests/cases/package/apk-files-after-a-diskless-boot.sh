# On a diskless Alpine, roles install files. After a boot without a network, /etc/apk/world is back, but not the packages.
# Right: the next run installs the files again, and the entry of a package of the mirror stays.
# Tier: slow
. "$LIB/package-mirror.sh"
check() {
    build main tool 1; use_mirror; plug; add tool; unplug
    for name in app other open; do build site $name 1; done
    packages "$(from_file app)" | manifest app.yaml
    packages "$(from_file other)" | manifest other.yaml
    packages "$(from_file open 'ensure: latest')" | manifest open.yaml
    manifest <<<'- apply: [app.yaml: {ensure: present}, open.yaml: {ensure: present}, other.yaml: {ensure: present}]'
    applies; before=$(sort /etc/apk/world)
    : >/lib/apk/db/installed; rm /opt/{app,other,open,tool} /var/cache/apk/*
    applies; come_from site app other open; says 'went on without .*other'
    [ "$(sort /etc/apk/world)" = "$before" ] || fail "the world is $(cat /etc/apk/world)"
    stable
}
with apk
