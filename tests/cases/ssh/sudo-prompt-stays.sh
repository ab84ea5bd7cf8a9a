# sudo asks for a password on one machine, while another has a status line and then finishes.
# Right: the prompt is still on the screen.
# Tier: slow
. "$LIB/ssh.sh"
need tmux sudo
echo '127.0.0.1 gate nas' >>/etc/hosts
terminals; target gate 2201; BANNER='until [ -e /srv/go ] || [ $USER = root ]; do /bin/sleep 0.1; done; ' target nas 2202; installed
useradd -m -s /bin/sh -p '*' ann; install -D -o ann ~/.ssh/id_ed25519.pub ~ann/.ssh/authorized_keys; ln -s /usr/bin/sudo /opt/box/
printf '%s\n' 'Defaults secure_path=/opt/box, !fqdn, !pam_session' 'ALL ALL=(ALL) ALL' >/etc/sudoers
manifest <<<'- exec: [job: {command: "/bin/sh -c \"until [ -e /srv/go ]; do /bin/sleep 0.1; done\""}]'
shows() { tmux capture-pane -p >out.txt; grep -qE "$1" out.txt; }
waits_for() { within 30 shows "$1" || fail "no '$1' in: $(cat out.txt)"; }

tmux new-session -d -x 80 -y 24 'ccm apply --sudo --host gate --host ann@nas m.yaml'
waits_for 'gate: exec#job'
on nas touch /srv/go; waits_for 'Password for sudo'
on gate touch /srv/go; waits_for 'Done: 1 changed'; says 'Password for sudo'
