# Applies examples/raspberry-pi to a machine with systemd and a config.txt, with a read-only card. Then a copy of it gets swap instead.
# Right: the user logs in, each program has its setting, the other lines stay, and a second run changes nothing.
[ -e /usr/share/zoneinfo/UTC ] || need /usr/share/zoneinfo/UTC
need sshd ssh
. "$LIB/systemd.sh"
# Stand-ins for the kernel's module and for the daemon of the journal.
mount -t tmpfs none /sys/module; mkdir /sys/module/i2c_dev
[ ! -e /proc/modules ] || { echo 'i2c_dev 1 0 - Live 0x0' >modules; mount --bind modules /proc/modules; }
boot_systemd
unit systemd-journald.service '[Service]' 'ExecStart=/bin/sleep 900'
systemctl start systemd-journald; journal=$(systemctl show -P MainPID systemd-journald)
mkdir -p /boot/firmware
printf '%s\n' '# buses' '#dtparam=i2c_arm=on' '#dtparam=spi=on' '' dtparam=audio=on camera_auto_detect=1 dtoverlay=vc4-kms-v3d '' \
    '[cm4]' otg_mode=1 '' '[all]' '' '[pi4]' arm_boost=1 '' '[all]' dtoverlay=disable-bt | tee before >/boot/firmware/config.txt
line='console=serial0,115200 console=tty1 root=PARTUUID=0a-02 rootwait'
echo "$line" >/boot/firmware/cmdline.txt
printf '%s\n' 'PARTUUID=0a-01  /boot/firmware  vfat  defaults  0  2' 'PARTUUID=0a-02  /  ext4  defaults,noatime  0  1' >/etc/fstab
example=/checkout/examples/raspberry-pi
for key in host key; do quietly ssh-keygen -t ed25519 -N '' -f $key; done
echo "data: {read_only: true, keys: ['$(cat key.pub)']}" >read-only.yaml
export CCM_HIERA_DATA=$PWD/read-only.yaml
# Swap belongs to the kernel of the real machine, so the case must neither see nor change it.
rm -f /sbin/swap{on,off}; : >swaps; [ ! -e /proc/swaps ] || inside mount --bind swaps /proc/swaps
applies --noop --diff $example
cmp before /boot/firmware/config.txt && grep -q '^ *+gpu_mem=16' out.txt || fail "the dry run is wrong"
applies $example; stable $example
printf '%s\n' '# buses' '#dtparam=i2c_arm=on' dtparam=i2c_arm=on '#dtparam=spi=on' '' dtparam=audio=off camera_auto_detect=0 dtoverlay=vc4-kms-v3d '' \
    '[cm4]' otg_mode=1 '' '[all]' '' '[pi4]' '' '[all]' dtoverlay=disable-bt gpu_mem=16 dtoverlay=w1-gpio,gpiopin=4 | diff - /boot/firmware/config.txt || fail "config.txt"
[ "$(hostname)" = greenhouse ] && grep -q '^127.0.1.1.greenhouse$' /etc/hosts || fail "the name is not set"
[ "$(env -u TZ date -d 2024-01-01 +%Z)" = CET ] || fail "the zone is not set"
mkdir -p /run/sshd; quietly /usr/sbin/sshd -f /dev/null -h "$PWD/host" -o ListenAddress=127.0.0.1; listens 22
ends 0 ssh -F /dev/null -i key -o BatchMode=yes -o StrictHostKeyChecking=no -o UserKnownHostsFile=/dev/null ann@127.0.0.1 id -nG
grep -qw i2c out.txt || fail "the user cannot use the bus"
grep -rqx 'i2c.dev' /etc/modules* || fail "the module is not loaded at boot"
grep -A1 '^#Storage=' /etc/systemd/journald.conf | grep -qx Storage=volatile || fail "journald.conf"
[ "$(systemctl show -P MainPID systemd-journald)" != "$journal" ] || fail "the journal was not restarted"
[ "$(cat /boot/firmware/cmdline.txt)" = "$line panic=10" ] || fail "cmdline.txt"
[ "$(findmnt -s -n -O ro -o SOURCE | xargs)" = 'PARTUUID=0a-01 PARTUUID=0a-02' ] || fail "fstab: $(cat /etc/fstab)"
[ "$(findmnt -s -n -o FSTYPE /var/log)" = tmpfs ] || fail "the logs stay on the card"

mkdir card /run/{upper,work}; inside mount -t overlay -o lowerdir=/,upperdir=/run/upper,workdir=/run/work overlay card
echo 'data: {swap: 8M}' >swap.yaml
applies --root card --hiera swap.yaml $example
[ "$(blkid -p -o value -s TYPE /run/upper/swapfile) $(findmnt -F /run/upper/etc/fstab -n -t swap -o SOURCE)" = 'swap /swapfile' ] || fail "no swap"
