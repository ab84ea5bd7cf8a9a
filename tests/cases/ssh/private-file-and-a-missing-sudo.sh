# The user changes a private file over ssh, first as an account that may not.
# Right: that failure names --sudo, and a local one does not. As root, --show-private shows the run and its undo.
# Tier: system
. "$LIB/ssh.sh"
target gate 2201
useradd -m -p '*' -s /bin/sh ann; install -D -o ann ~/.ssh/id_ed25519.pub ~ann/.ssh/authorized_keys
echo old >/root/notes
manifest <<<'- file: [/root/notes: {ensure: present, content: "new\n"}]'
refuses 4 'add --sudo' --host ann@gate m.yaml
ends 4 ccm ensure file /root/notes --content new --host ann@gate; says 'add --sudo'
ends 4 setpriv --reuid ann env HOME=/home/ann ccm apply m.yaml
exits 1 grep -e --sudo out.txt || fail "--sudo needs --host"
applies --host gate --undoable --diff --show-private m.yaml; says +new
ends 0 ccm undo --host gate --diff --show-private; says +old
