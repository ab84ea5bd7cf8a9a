# The user starts a trial with sudo, and forgets it for `ccm confirm` and `ccm history`.
# Right: both say that root has a trial.
need systemctl useradd setpriv
useradd -m ann
ann() { setpriv --reuid ann --regid ann --clear-groups env HOME=/home/ann ccm "$@"; }
manifest <<<'- file: [/srv/conf: {ensure: present, content: new}]'
applies --confirm-within 10m m.yaml
ends 1 ann confirm; grep -q sudo out.txt || fail "confirm says: $(cat out.txt)"
ends 0 ann history; grep -q sudo out.txt || fail "history says: $(cat out.txt)"
ends 0 ccm confirm
ends 1 ann confirm; grep -q 'no trial' out.txt || fail "after the trial: $(cat out.txt)"
