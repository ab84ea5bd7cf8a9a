# The binary for examples/guest-network runs on an emulated ARM or MIPS.
# Right: it passes the case of that example, and undoes a run.
need qemu-arm-static
mv /usr/local/bin/ccm /opt/ccm
if qemu-arm-static /opt/ccm --version >/dev/null 2>&1; then processor=arm; else processor=mipsel; fi
ccm() { qemu-$processor-static /opt/ccm "$@"; }
. "$LIB/../examples/guest-network.sh"
cp -r /etc/config before
echo 'data: {router: 192.168.4.1/24}' >other.yaml
applies $site --hiera other.yaml --undoable; has network 192.168.4.1
ends 0 ccm undo
diff -r before /etc/config || fail "not undone"
