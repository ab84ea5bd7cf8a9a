# For scripts that boot an old kernel on qemu's versatilepb. The console of all boots is in console.log.
. "$CHECKOUT/tests/system/boards/lib.sh"
ip address add 192.168.1.2/24 dev tap0
export CCM_BINARIES=$PWD/binaries
install -D board-ccm "binaries/ccm-$(ccm --version)-armv5te-unknown-linux-musleabi"

# boot [WORD...]: resets the board without a shutdown, and waits for Dropbear. The words are for the kernel's command line.
boot() {
    [ ! -e qemu.pid ] || { kill -KILL "$(cat qemu.pid)"; within 10 test ! -e "/proc/$(cat qemu.pid)"; } 2>/dev/null
    setpriv --pdeathsig KILL qemu-system-arm -M versatilepb -cpu arm1176 -m 256 -display none -nodefaults -audiodev none,id=none \
        -chardev file,id=console,path=console.log,append=on -serial chardev:console -pidfile qemu.pid -kernel kernel \
        -append "console=ttyAMA0 root=/dev/sda rw init=/tree/init norandmaps mtdparts=physmap-flash.0:4m(data) $*" \
        -drive file=disk.img,format=raw,if=scsi,cache=unsafe -drive file=flash.img,format=raw,if=pflash,cache=unsafe \
        -nic tap,ifname=tap0,script=no,downscript=no,model=smc91c111,mac=52:54:00:00:00:00 2>>qemu.log &
    within 60 greets || fail "Dropbear does not start: $(tail -n 3 qemu.log console.log)"
}
# Dropbear waits for entropy, which these kernels only get from interrupts.
greets() {
    busybox ping -qA -w 1 192.168.1.1 &>/dev/null
    timeout 1 bash -c 'head -n 1 </dev/tcp/192.168.1.1/22' 2>/dev/null | grep -q ^SSH
}
runs_linux() { local got; got=$(on uname -r 2>board.txt); [[ $got = "$1".* ]] || fail "the kernel is '$got', not $1: $(cat board.txt)"; }
