# A command of a trial removes a part of the boot hook. Empty programs stand in for each init system, since only its files matter.
# Right: the hook is back while the trial is open, and gone after the confirmation.
# Tier: slow
mkdir -p /opt/init /etc/service; ln -s /bin/{sh,sync,rm} "$(type -P ccm)" /opt/init
# comes_back PROGRAMS REMOVED [LINK]
comes_back() {
    for name in $1; do ln -s /bin/true /opt/init/$name; done
    manifest <<<"- exec: [rm $2: {undo: '/bin/true'}]"
    ends 0 env PATH=/opt/init ccm apply --confirm-within 10m m.yaml
    grep -Rq 'undo --boot' "${3-$2}" || fail "no hook after the removal of $2"
    ends 0 env PATH=/opt/init ccm confirm; has_text <(find /etc -name '*ccm-undo*') ''
    for name in $1; do rm /opt/init/$name; done
}
link=/etc/systemd/system/sysinit.target.wants/ccm-undo.service
comes_back systemctl $link
comes_back systemctl /etc/systemd/system/ccm-undo.service $link
rm -rf /usr/bin/{systemctl,sv} /usr/sbin/{update-rc.d,rc-service,init} /lib/systemd /etc/init.d/*
comes_back 'rc-service rc-update' /etc/runlevels/boot/ccm-undo
install /bin/true /etc/init.d/rcS; comes_back update-rc.d /etc/init.d/ccm-undo; rm /etc/init.d/rcS
comes_back sv /etc/service/ccm-undo
ln -s /bin/true /sbin/procd; comes_back ubus /etc/rc.d/S09ccm-undo
