# A hosts file has a block list of 4 MB. A manifest keeps one line of its own there, as a block.
# Right: the run takes at most 16 MiB, as it does with `line`.
# Tier: system
. "$LIB/load.sh"
blocked 110000 >/srv/hosts
echo "- file: [/srv/hosts: {ensure: present, into: block, content: '10.0.0.1 gate'}]" | manifest
small 'the first run' ccm apply m.yaml
grep -qx '10.0.0.1 gate' /srv/hosts && [ "$(wc -l </srv/hosts)" = 110003 ] || fail "the file is wrong"
small 'a converged run' ccm apply m.yaml
verdict
