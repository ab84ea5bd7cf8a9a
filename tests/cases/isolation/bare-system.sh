# A developer's machine has sshd, cron, sudo and systemd, and a program, a unit, a setting and an account that no test knows.
# Right: `tests/support/isolate --bare` hides all of them, from root and from another user, and the machine keeps them.
need sshd cron sudo systemctl setpriv useradd
paths='/usr/local/bin/extra /usr/sbin/extra /usr/lib/systemd/system/extra.service /etc/extra.conf /var/lib/extra /var/spool/extra'
for path in $paths /opt/bin/in-path; do install -D /bin/true "$path"; done
paths+=' /usr/sbin/sshd /usr/sbin/cron /usr/bin/sudo /usr/bin/systemctl /var/lib/dpkg'
PATH=$PATH:/opt/bin
useradd extra; useradd dev
install /usr/local/bin/ccm /opt/ccm
echo '- exec: {name: extra}' | manifest
cat >look <<M
for path in $paths; do [ ! -e \$path ] || echo \$path; done
command -v in-path
getent passwd extra sshd
/opt/ccm apply m.yaml >/dev/null 2>&1; echo "exit \$? for \$(id -un)"
M
sh look >before
[ "$(wc -l <before)" = 15 ] && grep -qx 'exit 0 for root' before || fail "setup: the machine shows only $(cat before)"
isolate='/checkout/tests/support/isolate --bare scenarios'
$isolate sh look >seen 2>&1; has_text seen 'exit 4 for root'
as_user='setpriv --reuid=dev --regid=dev --clear-groups'
if $as_user unshare --map-current-user true; then $as_user $isolate sh look >seen 2>&1; has_text seen 'exit 4 for dev'; fi
sh look >after; has_text after "$(cat before)"
