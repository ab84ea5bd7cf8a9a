# One boot of the reboot test. The kernel's command line sets SYSTEM, and STEP: apply or confirm.
#
# systems/SYSTEM.sh has `prepare` (see prepare.sh), `is_ready`, `has_package`, the path of our
# package in PACKAGE, and the types that the system cannot have in LACKS.
export HOME=/root
. ./checks.sh
. "./systems/$SYSTEM.sh"
export PACKAGE LACKS
types=$(sed -n 's/^check_\([a-z]*\)().*/\1/p' checks.sh)

failed() { echo "== FAILED $*"; }
lacks() { echo "$LACKS" | grep -qw "$1"; }

# within SECONDS COMMAND...: waits until the command succeeds.
within() {
    end=$(($(date +%s) + $1)); shift
    until "$@" >said 2>&1; do
        [ "$(date +%s)" -lt $end ] || { cat said; return 1; }
        sleep 3
    done
}

# exits CODE [FLAG]: applies the manifest. 2 means changed, 0 stable.
exits() {
    ./ccm apply manifest.yaml --no-report --detailed-exitcodes $2
    [ $? = "$1" ] || failed "ccm apply $2 does not exit with $1"
}

apply() {
    make_key
    exits 2 --noop
    for type in $types; do
        lacks $type || ! check_$type >/dev/null 2>&1 || failed "the check of $type passes without ccm"
    done
    exits 2
    exits 0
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
    exits 0
}

if within 600 is_ready; then "$STEP"; else failed "the system does not finish its boot"; fi
echo "== done"
