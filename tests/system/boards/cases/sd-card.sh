# Two ARM boards boot copies of the image of examples/sd-card. They have no uplink, and their clocks are a year late.
# Right: each names itself after its model, reboots once, and lets root in. --host changes nothing. No key or id is shared.
# Systems: arm
. "$CHECKOUT/tests/system/boards/lib.sh"
MAC=52:54:00:00:00:00
ip address add 192.168.1.2/24 dev tap0
setpriv --pdeathsig KILL dnsmasq --no-daemon --conf-file=/dev/null --port=0 --no-ping --dhcp-leasefile="$PWD/leases" --interface=tap0 \
    --dhcp-range=192.168.1.0,static --dhcp-host="$MAC,id:*,192.168.1.1" 2>dnsmasq.log &

# boot NAME: a new copy of the card boots, up to the start of ssh. A login prompt would end the messages on the console.
boot() {
    # systemd and timesyncd would advance the clock to the day of their build.
    local late; late="systemd.clock-usec=$(date -d '-1 year' +%s)000000 systemd.mask=systemd-timesyncd.service"
    cp card.img copy.img; rm -f known_hosts
    setpriv --pdeathsig KILL qemu-system-arm -M virt -m 256 -display none -nodefaults -serial "file:$1.log" -kernel kernel -initrd initramfs \
        -append "console=ttyAMA0 loglevel=1 norandmaps cryptomgr.notests systemd.mask=getty.target systemd.getty_auto=0 $late" \
        -drive file=copy.img,format=raw,if=none,id=card,cache=unsafe -device virtio-blk-device,drive=card \
        -netdev tap,id=lan,ifname=tap0,script=no,downscript=no -device "virtio-net-device,netdev=lan,mac=$MAC" &
    board=$!
    within 900 grep -qsE '(Started|Failed to start) .*ssh\.s' "$1.log" || fail "$1: the boot does not reach ssh"
    grep -q 'Started .*ssh\.s' "$1.log" || fail "$1: ssh does not start"
}

for copy in first second; do
    boot $copy
    awaits test -e /var/lib/ccm-first-boot.done
    holds 'cat /etc/machine-id; cut -d" " -f2 /etc/ssh/ssh_host_*.pub'; cp board.txt $copy.ids
    name=qemu-$(head -c 6 $copy.ids)
    holds 'echo $(uname -nm; journalctl -F _BOOT_ID | wc -l; grep ^nameserver /etc/resolv.conf)'
    has_text board.txt "$name armv7l 2 nameserver 127.0.0.53"
    holds "[ \$(date +%s) -lt $(date -d '-364 days' +%s) ]"
    holds "getent -s files hosts $name"
    grep -q " $name " leases || fail "the DHCP server knows: $(cat leases)"
    stable --host root@board examples/sd-card/site
    kill "$board"; wait "$board"
done
[ "$(sort -u first.ids second.ids | wc -l)" = 8 ] || fail "not an id and three keys for each board: $(cat first.ids second.ids)"
