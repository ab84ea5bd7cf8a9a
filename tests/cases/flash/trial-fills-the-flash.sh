# A trial changes the port of the ssh server, and then copies more pictures than the flash holds.
# Right: the run fails, and is undone.
. "$LIB/flash.sh"
small_flash
echo 'port 22' >/flash/ssh.conf
mkdir portal; for n in {1..30}; do head -c 40000 /dev/urandom >portal/$n.jpg; done
manifest <<'END'
- file:
    - /flash/ssh.conf: {ensure: present, content: port 2200}
    - /flash/portal: {ensure: directory, source: portal, recurse: true}
END
ends 4 ccm apply --confirm-within 10m m.yaml
grep -q 'ssh.conf changed' out.txt || fail "setup: $(grep -im1 error out.txt)"
within 10 grep -qx 'port 22' /flash/ssh.conf || fail "the trial is not undone: $(grep -o 'closing the.*' out.txt)"
within 10 test ! -e /flash/portal || fail "the pictures stay"
