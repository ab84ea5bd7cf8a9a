# Old keys that sign bundles lie in a role of two machines.
# Right: each key gets one warning, also with --no-check. Without keys, or with the keys in .ccmignore, there is no warning.
. "$LIB/nats-server.sh"
server; mkdir base
echo 'machines: {gw: {address: 10.20.0.1, manifest: all.yaml}, nas: {address: 10.20.0.2, manifest: all.yaml}}' >mesh.yaml
manifest all.yaml <<<'- apply: [base: {}]'
manifest base/manifest.yaml <<<'- file: [/srv/motd: {ensure: present, content: hello}]'
quietly ccm bundle keygen -s fleet.key -p fleet.pub
warnings() {
    for flags in '' --no-check '--no-check --noop'; do
        ccm mesh publish FLEET --key fleet.key $flags >out.txt 2>warnings.txt || fail "$flags: $(cat warnings.txt)"
        [ "$(wc -l <warnings.txt)" = "$1" ] && [ "$(grep -c 'base/old.*key is a secret key' warnings.txt)" = "$1" ] ||
            fail "$flags: expected $1 warnings: $(cat warnings.txt)"
    done
}
warnings 0
quietly ccm bundle keygen -s base/old.key -p base/old.pub
warnings 1
quietly ccm bundle keygen -s base/older.key -p base/older.pub
warnings 2
echo '*.key' >base/.ccmignore
warnings 0
