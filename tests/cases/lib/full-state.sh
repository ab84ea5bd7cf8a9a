# The state directory is on a small disk of its own.
mkdir -p /var/lib/ccm; quietly mount -t tmpfs -o size=256k,mode=700 none /var/lib/ccm

# fill_state: leaves no room there. `free_state` gives the room back.
fill_state() { exits 1 cat /dev/zero >/var/lib/ccm/filler 2>/dev/null || fail "setup: the disk is not full"; }
free_state() { rm /var/lib/ccm/filler; }
