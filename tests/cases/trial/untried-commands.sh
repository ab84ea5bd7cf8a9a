# Commands of a trial enable, disable and start ssh, the network and the firewall.
# Right: the trial names what only the next boot would put to use. Without --allow-irreversible, it is then not kept.
# Tier: system
. "$LIB/systemd.sh"
mkdir -p units /etc/{ufw,rc2.d,rc.d,runlevels/default}
for name in ssh networking nftables; do
    printf '[Service]\nExecStart=/bin/sleep 999\n[Install]\nWantedBy=multi-user.target\n' >units/$name.service
done
systemd_with sockets.target
power_on
systemctl enable --now ssh networking
# is tried|untried COMMAND [FILE]: the file changes first, and the command subscribes to it.
is() {
    local file=${3:-/srv/other} found=tried
    manifest <<END
- file: {name: $file, ensure: present, content: "# new"}
- exec: {name: it, provider: shell, command: '$2', undo: 'true', subscribe: ['file#$file']}
END
    applies --confirm-within 1m --allow-irreversible m.yaml
    ! grep -q 'cannot prove' out.txt || found=untried
    [ $found = "$1" ] || fail "$2 counts as $found"
    ends 0 ccm undo
}
is untried 'systemctl disable ssh'
is untried 'systemctl mask ssh'
is untried 'systemctl mask networking'
is untried 'systemctl enable nftables'
is tried 'systemctl mask nftables'
is tried 'systemctl reenable ssh'
for link in rc2.d/S01ssh rc.d/S50ssh init.d/S50ssh runlevels/default/networking; do
    ln -sf /bin/true /etc/$link
    is untried "rm /etc/$link"
done
is tried 'systemctl disable --now networking'

is tried 'systemctl enable --now nftables' /etc/nftables.conf
systemctl start nftables
is untried 'systemctl enable --now nftables' /etc/nftables.conf
is untried 'systemctl start nftables' /etc/nftables.conf
is tried 'systemctl stop nftables && systemctl start nftables' /etc/nftables.conf

echo '#!/bin/sh' | install /dev/stdin /usr/bin/ufw
printf '#\nENABLED=no\n' >/etc/ufw/ufw.conf
is tried 'ufw --force enable' /etc/ufw/before.rules
printf '#\nENABLED=yes\n' >/etc/ufw/ufw.conf
is untried 'ufw --force enable' /etc/ufw/before.rules
is untried 'ufw allow 80' /etc/ufw/before.rules
is tried 'ufw reload' /etc/ufw/before.rules
