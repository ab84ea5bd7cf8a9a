# Commands of a trial under sudo break the operator's keys in several ways.
# Right: the keys and the directories above them come back. Other files, other accounts' keys and later keys stay.
# Tier: slow
need systemctl setpriv
useradd -m ops; useradd -m git; mkdir -p /home/git/.ssh /srv/{dot,keys} /etc/ssh; ln -s /srv/dot /home/ops/.ssh
echo 'AuthorizedKeysFile .ssh/authorized_keys /srv/keys/%u' >/etc/ssh/sshd_config
echo key | tee /home/{ops,git}/.ssh/authorized_keys /srv/keys/ops /home/ops/notes
export SUDO_USER=ops
state() { stat -c '%N %a %U' / /home /home/ops /home/ops/.ssh{,/,/authorized_keys}; cat /srv/keys/ops /srv/dot/*; }
state >before
with() { manifest <<<"- exec: {name: it, provider: shell, command: '$1', undo: 'true'}"; }
for command in 'chmod 750 / /home' 'chown -R git /home/ops /srv/dot' 'rm -r /srv/dot /srv/keys' 'rm /home/ops/.ssh; mkdir /home/ops/.ssh'; do
    with "$command"; applies --confirm-within 10m m.yaml
    ends 0 ccm undo; state | diff before - || fail "after $command"
done
with 'echo new | tee /home/*/.ssh/authorized_keys /home/ops/new; kill -KILL $PPID; sleep 9999'
ends 137 ccm apply --confirm-within 10m m.yaml
within 30 test -e /var/lib/ccm/journal/5.undone && flock /var/lib/ccm/journal true
state | diff before - || fail "after a kill"
[ "$(cat /home/git/.ssh/* /home/ops/{new,notes} | xargs)" = 'new new key' ] || fail "other files were taken back"

with true; applies --confirm-within 10m m.yaml; echo later >>/srv/keys/ops
ends 0 ccm undo; grep -q later /srv/keys/ops || fail "a later key is gone"

# A trial without root.
chown -R git: /home/git; with 'rm -r /home/git/.ssh'; cp m.yaml /home/git
as_git() { env -C /home/git HOME=/home/git setpriv --reuid git --regid git --clear-groups ccm "$@"; }
ends 0 as_git apply --confirm-within 10m --allow-irreversible m.yaml
ends 0 as_git undo; grep -q new /home/git/.ssh/authorized_keys || fail "a user's own keys are gone"
