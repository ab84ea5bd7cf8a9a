# Debian with NetworkManager, as on Raspberry Pi OS. Its only way to the LAN is a simulated radio.
# The second card is a cable for a test's repairs, at 192.0.2.2. NetworkManager leaves it alone.
. tree/debian.sh
modules $DISK_MODULES
initramfs tree/disk-init
: >tree/modules
# mac80211 loads its ciphers on demand, which needs a modprobe that finds them.
modules ctr ccm cmac bridge mac80211_hwsim
ln -s /dev/null etc/systemd/network/99-default.link
printf '%s\n' '[keyfile]' 'unmanaged-devices=except:interface-name:wlan0' '[device]' wifi.scan-rand-mac-address=no >etc/NetworkManager/conf.d/test.conf
printf '%s\n' '[connection]' id=preconfigured uuid=0a0a0a0a-0000-4000-8000-000000000001 type=wifi '[wifi]' ssid=home \
    '[wifi-security]' key-mgmt=wpa-psk psk=the-right-key '[ipv4]' method=auto '[ipv6]' method=disabled |
    install -m 600 /dev/stdin etc/NetworkManager/system-connections/preconfigured.nmconnection
printf '%s\n' '[Unit]' Before=NetworkManager.service '[Service]' Type=forking ExecStart=/tree/access-point \
    '[Install]' WantedBy=multi-user.target >etc/systemd/system/access-point.service
chroot . systemctl --quiet disable systemd-networkd
chroot . systemctl --quiet enable access-point NetworkManager
chroot . systemctl --quiet disable NetworkManager-wait-online
