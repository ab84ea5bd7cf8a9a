# root has a key of its own beside the mesh's block, and the account changes.
# Right: that key stays, and the new account gets the block.
. "$LIB/mesh-keys.sh"
useradd -m bob; install -d -m 700 /root/.ssh; echo '# own key' >/root/.ssh/authorized_keys
applies_roster root '[ssh]'; applies_roster bob '[ssh]'
grep -q 'own key' /root/.ssh/authorized_keys && grep -qF "$LAPTOP_KEY" /home/bob/.ssh/authorized_keys || fail "a key is missing"
