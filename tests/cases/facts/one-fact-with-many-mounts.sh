# A host of containers has 300 mounts. A script asks for the host name.
# Right: ccm asks no mounted file system for its size, as in a run that reads this fact.
# Tier: system
. "$LIB/load.sh"
for i in $(seq 300); do mkdir -p /srv/c$i; mount -t tmpfs -o size=64k tmpfs /srv/c$i; done
traced ccm facts host.info.hostname
grep -qF "$(hostname)" out.txt || fail "no host name"
asked=$(grep -c 'statfs("/srv/c' calls.txt)
[ "$asked" = 0 ] || fail "$asked mounts are asked, in $calls system calls"
