# A machine of a mesh also applies a manifest by hand.
# Right: the mesh's block stays.
. "$LIB/mesh-keys.sh"
need ssh-keygen
# With a key of root's own, the block is not the last way in.
quietly ssh-keygen -t ed25519 -N '' -f own; install -d -m 700 /root/.ssh; cp own.pub /root/.ssh/authorized_keys
applies_roster root '[ssh]'
manifest <<<'- file: [/srv/out: {content: new}]'
applies; grep -qF "$LAPTOP_KEY" /root/.ssh/authorized_keys || fail "the laptop's key is gone"
