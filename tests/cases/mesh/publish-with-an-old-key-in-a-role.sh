# Old keys that sign bundles lie in a role of two machines.
# Right: nothing is published, also with --no-check, and each key is named once. With the keys in .ccmignore, or with the name allowed, all is quiet.
. "$LIB/nats-server.sh"
server; mkdir base
echo 'machines: {gw: {address: 10.20.0.1, manifest: all.yaml}, nas: {address: 10.20.0.2, manifest: all.yaml}}' >mesh.yaml
manifest all.yaml <<<'- apply: [base: {}]'
manifest base/manifest.yaml <<<'- file: [/srv/motd: {ensure: present, content: hello}]'
quietly ccm bundle keygen -s fleet.key -p fleet.pub
# publishes CODE KEYS: each way to publish ends with that code, and names so many keys.
publishes() {
    for flags in '--no-check --noop' --no-check ''; do
        exits "$1" ccm mesh publish FLEET --key fleet.key $flags >out.txt 2>errors.txt || fail "$flags: $(cat errors.txt)"
        [ "$(wc -l <errors.txt)" = "$2" ] && [ "$(grep -c 'base/old.*key is a secret key.*packed-secret' errors.txt)" = "$2" ] ||
            fail "$flags: expected $2 keys: $(cat errors.txt)"
    done
}
quietly ccm bundle keygen -s base/old.key -p base/old.pub
publishes 1 1
quietly ccm bundle keygen -s base/older.key -p base/older.pub
publishes 1 2
ends 1 ccm bundle verify obj://FLEET/gw.ccm --key fleet.pub
echo '*.key' >base/.ccmignore
publishes 0 0
ends 0 ccm bundle verify obj://FLEET/gw.ccm --key fleet.pub
rm base/.ccmignore; echo '  allow_warnings: [packed-secret]' >>all.yaml
publishes 0 0
