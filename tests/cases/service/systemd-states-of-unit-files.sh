# Enables and disables units that are linked, masked, enabled until the next boot, indirect, templates or missing.
# Right: systemctl confirms each, and the next run is stable.
# Tier: slow
. "$LIB/systemd.sh"
. "$LIB/services.sh"
boot_systemd
for file in /opt/linked /lib/systemd/system/{web,tty@}; do
    printf '[Service]\nExecStart=/bin/sleep 900\n[Install]\nWantedBy=multi-user.target\n' >$file.service
done
unit front.service '[Service]' ExecStart=/bin/true '[Install]' Also=web.service
ln -s web.service /lib/systemd/system/www.service
# becomes NAME PROPERTIES WORD [UNIT]
becomes() {
    one_service "$1: {ensure: unmanaged, $2}, gone: {enable: false}"
    applies; stable
    [ "$(systemctl is-enabled "${4:-$1}")" = "$3" ] || fail "$1 with $2: $(systemctl is-enabled "${4:-$1}" 2>&1)"
}
quietly systemctl enable /opt/linked.service; becomes linked 'enable: false' linked
quietly systemctl enable --runtime web; becomes web 'enable: true' enabled
quietly systemctl mask web
for wanted in 'ensure: running' 'ensure: unmanaged, enable: true'; do
    manifest <<<"- service: [web: {$wanted}]"; refuses 4 'mask: false'
done
becomes web 'mask: false, enable: false' disabled
quietly systemctl mask --runtime web; becomes web 'mask: false' disabled
becomes front 'enable: true' enabled web
becomes www 'enable: false' disabled web
becomes www 'enable: true' enabled web
becomes tty@a 'enable: true' enabled
becomes tty@ 'enable: false' disabled tty@a
