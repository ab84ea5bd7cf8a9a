# A build server clones with umask 0, and bundles a machine's folder. The .ccmignore at the top lists *.key.
# Right: the key stays out. A .ccmignore that another user has put there does not count.
quietly ccm bundle keygen -s /root/site.key -p /root/site.pub; umask 0
mkdir -p repo/{.git,hosts/gate}; echo '*.key' >repo/.ccmignore; echo PRIVATE >repo/hosts/gate/ca.key
manifest repo/hosts/gate/manifest.yaml <<<'- file: [/srv/a: {ensure: directory}]'
ends 0 ccm bundle create repo/hosts/gate -o gate.ccm --key /root/site.key
exits 1 grep -q PRIVATE gate.ccm || fail "the ignored key is in the bundle"
chown nobody repo/.ccmignore
ends 0 ccm bundle create repo/hosts/gate -o other.ccm --key /root/site.key
grep -q PRIVATE other.ccm || fail "another user decides what is in the bundle"
