# For scripts that plug sticks into a board with examples/stick. The board notes each signal in /data/signals.
. "$CHECKOUT/tests/system/boards/lib.sh"
. "$CHECKOUT/tests/cases/lib/apt.sh"

# install_stick: gives the board a data partition and the example. OpenWrt keeps the default store.
# While /data/hold-STATE exists, the signal of that state does not return.
install_stick() {
    quietly ccm bundle keygen -s site.key -p site.pub
    cp -r "$EXAMPLES/stick" .; cp site.pub stick
    holds 'mkdir -p /data /etc/default && echo SIGNAL=/data/signal >/etc/default/ccm-stick'
    quietly mke2fs -q -F -t ext4 -E nodiscard "$SYSTEM.vda"
    [ "$SYSTEM" = openwrt-usb ] || holds 'echo /dev/vda /data ext4 defaults 0 0 >>/etc/fstab && mount /data &&
        echo STORE=/data/ccm-stick >>/etc/default/ccm-stick'
    holds 'cat >/data/signal && chmod +x /data/signal && : >/data/signals' <<'END'
#!/bin/sh
echo "$1" >>/data/signals
while [ -e "/data/hold-$1" ]; do sleep 1; done
END
    applies --format report --host board stick
    ! grep -i warn out.txt || fail "the example warns"
    stable --host board stick
    holds sync
    rm -r site; mkdir site
}

# bundle VERSION [RESOURCE...]: makes site.ccm. It writes the version to 20 files, and waits halfway while /data/hold exists.
bundle() {
    printf '%s\n' "- file: [{'/etc/site/a{{ Item }}': {each: '{{ 1..10 }}', content: '$1', parents: true}}]" \
        "- exec: [{'echo running >>/data/signals; while [ -e /data/hold ]; do sleep 1; done': {provider: shell}}]" "${@:2}" \
        "- file: [{'/etc/site/b{{ Item }}': {each: '{{ 1..10 }}', content: '$1'}}]" | manifest site/manifest.yaml
    quietly ccm bundle create site -o site.ccm --key "${KEY:-site.key}" --name site --counter "$1"
}
has_site() { holds 'cat /etc/site/*'; has_text board.txt "$(printf "$1%.0s" {1..20})"; }

# with_packages VERSION: fills the role `debs` of the site with app and its library, which has many files.
with_packages() {
    [ -d devices ] || {
        mkdir -p devices/apt; cp -r "$EXAMPLES/roles/debs" site
        echo "deb [trusted=yes] file:$PWD/mirror ./" >devices/apt/sources.list
        holds cat /var/lib/dpkg/status; cp board.txt devices/board.status
    }
    mkdir -p library/opt/library app/opt
    for file in {1..50}; do echo "$1" >"library/opt/library/$file"; done
    echo "$1" >app/opt/app
    # The functions of apt.sh write below /srv.
    deb "..$PWD/mirror" library "1:$1"; deb "..$PWD/mirror" app "$1" 'Depends: library'; publish "..$PWD/mirror"
    quietly site/debs/fetch.sh devices app
}
PACKAGES=('- apply: [debs: {}]' '- package: [app, "*": {ensure: latest, refresh: 0s}]')
has_packages() { holds 'dpkg --audit; cat /opt/app /opt/library/* | uniq -c | xargs'; has_text board.txt "51 $1"; }

# fill IMAGE [MEGABYTES]: makes a stick with a FAT partition, and puts site.ccm on it as a Mac would.
fill() {
    rm -f "$1"; truncate -s "${2:-64}M" "$1"
    printf '%s\n' n p 1 2048 '' t c w | busybox fdisk -u "$1" >/dev/null 2>&1
    quietly mformat -i "$1@@1M" -T $(((${2:-64} - 1) * 2048)) -h 64 -s 32 -F
    quietly mcopy -i "$1@@1M" site.ccm ::SITE.CCM
    quietly mcopy -i "$1@@1M" site/manifest.yaml ::._site.ccm
}
# results IMAGE: copies the results of a stick to results/, and the text to out.txt.
results() { rm -rf results; mcopy -s -i "$1@@1M" ::results . 2>/dev/null; cat results/*.txt >out.txt 2>/dev/null; }
is_clean() { tail -c +1048577 "$1" >partition.img; quietly fsck.vfat -n partition.img; }

# monitor COMMAND: qemu's prompt comes before and after the answer.
monitor() { { echo "$1" >&0; read -r -d ')'; read -r -d ')'; } <>/dev/tcp/127.0.0.1/4444; }
# plug IMAGE [OPTION]: each plug gets a new name, since qemu frees a drive late.
plug() {
    plugs=$((plugs + 1))
    monitor "drive_add 0 if=none,id=drive$plugs,format=raw,cache=unsafe,file.locking=off,file.filename=$PWD/$1${2:+,$2}"
    monitor "device_add usb-storage,id=stick$plugs,drive=drive$plugs,removable=on"
}
pull() { monitor "device_del stick$plugs"; awaits '! ls /sys/block/sd?'; }

signals() { awaits "grep -qxE '$1' /data/signals"; }
# ends_with STATE: waits for the signal to pull the stick.
ends_with() {
    signals 'OK|FAILED|REFUSED|UNFINISHED'
    holds 'echo $(cat /data/signals); : >/data/signals; grep ccm-stick /proc/mounts; sync'
    cp board.txt signals.txt
    [[ $(cat signals.txt) == *" $1" ]] || fail "not $1 with an unmounted stick: $(cat signals.txt; on 'cat /data/ccm-stick/log')"
}
# visit IMAGE STATE TEXT: the technician plugs the stick in, and pulls it at the signal. The result has the text.
visit() { plug "$1"; ends_with "$2"; pull; is_clean "$1"; results "$1"; says "$2: "; says "$3"; }
# is_refused IMAGE TEXT: the stick gets only the refusal.
is_refused() {
    visit "$1" REFUSED "$2"
    has_text signals.txt 'reading writing REFUSED'
    [ "$(ls results | wc -l)" = 1 ] && ! grep -E 'Done|OK' out.txt || fail "more than a refusal: $(ls results)"
}
