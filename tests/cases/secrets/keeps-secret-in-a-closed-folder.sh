# Only a daemon's group can enter its folder, and the files there have 0644. Another readable file has its secret already.
# Right: the daemon can read the new file and the changed one, and the other file is stable.
. "$LIB/secret-data.sh"
install -d -m 750 -g daemon /etc/app; echo old >/etc/app/old.conf; printf correct-horse >/etc/done.conf
with_secrets <<<'- file: [defaults: {content: "{{ Data.password }}"}, /etc/app/new.conf: {}, /etc/app/old.conf: {}, /etc/done.conf: {}]'
applies
for file in new old; do
    [ "$(setpriv --reuid daemon --regid daemon --clear-groups cat /etc/app/$file.conf)" = correct-horse ] || fail "the daemon cannot read $file.conf"
done
has_modes 644 /etc/done.conf; stable
