# One boot of the reboot test. The kernel's command line sets SYSTEM, and STEP: apply, confirm or read_only.
#
# systems/SYSTEM.sh has `prepare` (see prepare.sh), `is_ready`, `has_package`, the path of our
# package in PACKAGE, and the types that the system cannot have in LACKS. If its boot always makes the
# root writable, it has `protect_root`.
export HOME=/root WORD=old
# /dev is writable also on a read-only root.
said=/dev/said
protect_root() { :; }
. ./checks.sh
. "./systems/$SYSTEM.sh"
export PACKAGE LACKS
types=$(sed -n 's/^check_\([a-z]*\)().*/\1/p' checks.sh)

failed() { echo "== FAILED $*"; }
lacks() { echo "$LACKS" | grep -qw "$1"; }

# within SECONDS COMMAND...: waits until the command succeeds.
within() {
    end=$(($(date +%s) + $1)); shift
    until "$@" >$said 2>&1; do
        [ "$(date +%s)" -lt $end ] || { cat $said; return 1; }
        sleep 3
    done
}

# exits CODE MANIFEST [FLAG...]: applies a manifest. 2 means changed, 0 stable, 4 failed.
exits() {
    code=$1; shift
    ./ccm apply --no-report --detailed-exitcodes "$@" >$said 2>&1
    [ $? = "$code" ] || failed "ccm apply $* does not exit with $code"
    cat $said
}

# The harness compares their bytes afterwards.
refuse_used_disks() {
    {
        printf 'ccm:\n  resources:\n'
        for number in 4 5 6 7 8 9 10; do
            echo "  - swap: [/dev/nvme0n$number: {}]"
            echo "  - mount: [/srv/used$number: {ensure: present, device: /dev/nvme0n$number, fstype: ext2, mkfs: true}]"
        done
    } >used.yaml
    exits 4 used.yaml
    refusals=14; ! lacks disks || refusals=7
    is "$(grep -c ' failed .* is not blank' $said)" $refusals || failed "a used disk is not refused"
}

apply() {
    make_key
    exits 2 manifest.yaml --noop
    for type in $types; do
        lacks $type || ! check_$type >/dev/null 2>&1 || failed "the check of $type passes without ccm"
    done
    exits 2 manifest.yaml
    exits 0 manifest.yaml
    refuse_used_disks
}

confirm() {
    # Jobs run at the next full minute. Meanwhile the daemons start.
    within 90 check_cron
    for type in $types; do
        if lacks $type; then echo "== lacks $type"
        elif within 5 check_$type; then echo "== confirmed $type"
        else failed $type
        fi
    done
    exits 0 manifest.yaml
    exits 2 read-only.yaml
    exits 0 read-only.yaml
}

# The kernel has the flag for the mount and for its disk.
is_read_only() { is "$(awk '$5 == "/" && /ext4/ { print substr($6, 1, 2), substr($NF, 1, 2) }' /proc/self/mountinfo)" 'ro ro'; }
remounts() { dmesg | grep -c re-mounted; }

read_only() {
    protect_root
    is_read_only || failed "the root is writable after the boot"
    is "$(wc -l </proc/swaps)" 1 || failed "swap is still on"
    export WORD=new
    exits 4 read-only.yaml
    grep -q -e '--remount /' $said || failed "the error does not name the flag"
    exits 2 read-only.yaml --remount / --undoable
    is "$(cat /etc/word)" new && is_read_only || failed "not changed, or not read-only again"
    before=$(remounts)
    exits 0 read-only.yaml --remount /
    [ "$before" -gt 0 ] && is "$(remounts)" "$before" || failed "a converged run remounts"
    ./ccm undo && is "$(cat /etc/word)" old && is_read_only || failed "not undone, or not read-only again"
}

if within 600 is_ready; then "$STEP"; else failed "the system does not finish its boot"; fi
echo "== done"
