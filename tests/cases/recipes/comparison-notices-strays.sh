# A recipe changes something that it does not name, in each way that a file can change.
# Right: the comparison of the used machine reports exactly that, and fails the case. A file that is written again as it was is no change.
# A recipe that warns, is not stable, or acts in a dry run fails too.
# Tier: slow
. "$LIB/recipes.sh"
need setfacl
used_machine
watch_disk /srv/disk
[ -z "$(differences)" ] || fail "an untouched machine has changes: $(differences)"
cp -a /etc/passwd copy; cp -a copy /etc/passwd; touch /etc/group
echo SECRET >/srv/private/key; touch -r $BEFORE/srv/private/key /srv/private/key
chmod 755 / ~ann/.gnupg; chmod -t /srv/drop /tmp; chown root /srv/drop/notes; chgrp ann /etc/motd
setfacl -m u:ann:r /etc/hosts
ln -sfn .bashrc ~ann/.exrc; chown -h ann: ~ann/.exrc
rm ~ann/.vimrc; ln -s /dev/null ~ann/.vimrc
rm -r ~ann/.ssh; install -d -m 700 -o ann -g ann ~ann/.ssh
rm -r ~ann/.config /tmp/session/draft
touch /usr/lib/litter /tmp/litter; chmod 644 /srv/disk/etc/shadow
differences | sort >got.txt
sort >wanted.txt <<'END'
content /srv/private/key
mode /home/ann/.gnupg
mode /srv/drop
mode /tmp
owner /srv/drop/notes
owner /etc/motd
attributes /etc/hosts
target /home/ann/.exrc
type /home/ann/.vimrc
removed /home/ann/.ssh/authorized_keys
removed /home/ann/.config
removed /home/ann/.config/token
removed /tmp/session/draft
added /usr/lib/litter
added /tmp/litter
mode /srv/disk/etc/shadow
END
diff wanted.txt got.txt >diff.txt || fail "$(cat diff.txt)"
mapfile -t all <wanted.txt
changed_only "${all[@]}"

watch
manifest <<<'- file: [/etc/motd: {ensure: present, content: "New\n", mode: "0666"}]'; applies
ends 1 eval '(edited /etc/motd +New)'
edited /etc/motd '-Old news' +New
ends 1 eval '(changed_only)'; grep -q 'stray changes: mode /etc/motd $' out.txt || fail "$(cat out.txt)"
changed_only 'mode /etc/motd'
has_text /etc/motd 'Old news'

# rejects TEXT RESOURCE: `follow` fails for this resource, with that text.
rejects() { manifest <<<"- $2"; (follow) >said.txt && fail "accepted: $2"; grep -qF "$1" said.txt || fail "$2: $(cat said.txt)"; }
watch; commands=('ccm apply m.yaml')
rejects 'not stable' 'exec: [/bin/true: {}]'
rejects 'the dry run has changed' 'exec: [/bin/true: {pure: true, unless: touch /srv/litter}]'
rejects 'unknown-warning' 'file: [/etc/motd: {ensure: present, allow_warnings: [no-such-name]}]'
changed_only 'added /srv/litter'
