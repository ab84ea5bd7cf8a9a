# A boot script of BusyBox or OpenWrt stays in the foreground, so the call at boot never comes.
# Right: the first stick waits for a limited time, and the next does not wait again. A disk that is not on USB is ignored.
need busybox
. "$LIB/stick.sh"
only_busybox; on_usb sda
echo 'echo >>/case/seconds' >on-sleep-1
bundle_at sdb/site.ccm 9; calls 0 '' --hotplug /dev/sdb
for version in 1 2; do
    bundle $version; calls 0 'reading applying reading writing OK' --hotplug /dev/sda
    [ "$(wc -l <seconds)" = 60 ] || fail "the sticks have waited for $(wc -l <seconds) seconds"
done
has_runs '1 2'
