# The user captures a package, a file and three services. On a new machine one is masked, as Debian's hostapd is,
# one runs with the default file, and one runs although the user had disabled it.
# Tier: slow
# Right: nothing restarts on the old machine, and the new one ends up like it. No version is pinned.
. "$LIB/capture.sh"
. "$LIB/systemd.sh"
boot_with_journal
for name in radio web names; do
    put /lib/systemd/system/$name.service 644 '[Service]' "ExecStartPre=/bin/cp /etc/web.conf /run/$name.read" \
        'ExecStart=/bin/sleep 999' '[Install]' WantedBy=multi-user.target
done
echo mine >/etc/web.conf
systemctl -q enable --now radio web || fail "setup: the services do not start"
captures service#{radio,web,names} /etc/web.conf 'package#bash'
stable site
grep -qw bash site/manifest.yaml && exits 1 grep -F "$(dpkg-query -Wf '${Version}' bash)" site/manifest.yaml || fail "bash is missing or pinned"
declines 'service#wbe' 'service#wbe'
echo default >/etc/web.conf
systemctl -q disable --now radio; systemctl -q mask radio; systemctl restart web; systemctl -q enable --now names
applies site
now=$({ systemctl is-enabled radio web names; systemctl is-active radio web names; cat /run/web.read; } | xargs)
[ "$now" = 'enabled enabled disabled active active inactive mine' ] || fail "the services are: $now"
