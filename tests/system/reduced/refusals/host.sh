# --host with a reduced ccm in the PATH of the target, and then as the sender.
# Right: the whole sender brings its own ccm. The reduced sender refuses before it logs in.
. "$LIB/ssh.sh"
target router 2201
cp /files/guest-network /opt/box/ccm
/opt/box/ccm --remote-version | grep -q 'reduced, without .*file' || fail "the version does not name the parts"
manifest <<<"- file: {name: /srv/file, $FILE, content: new}"
ends 1 /files/early apply --host router m.yaml
says 'built without --host'; [ "$(logins router)" = 0 ] || fail "it has logged in"
applies --host router m.yaml
[ "$(on router cat /srv/file)" = new ] || fail "not applied"
