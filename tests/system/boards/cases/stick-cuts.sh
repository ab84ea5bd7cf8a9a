# The power fails ten times, at a random moment between the plugging of a new stick and its result.
# Right: after the next boot and plug, the board has the whole site and says OK. It never says OK for a site that it lacks.
# Systems: debian-usb busybox-usb
. "$CHECKOUT/tests/system/boards/stick.sh"
install_stick
# Without apt, a pause gives the run its share of the cuts.
if [ "$SYSTEM" != debian-usb ]; then PACKAGES=('- exec: [sleep 5: {}]'); with_packages() { :; }; has_packages() { :; }; fi
new_stick() { with_packages "$1"; bundle "$1" "${PACKAGES[@]}"; fill stick.img; }
has_result() { results stick.img; [ -s out.txt ]; }

# A whole visit shows how long there is for a cut. Each tenth of it gets one.
new_stick 1; visit stick.img OK 'version 1'; cut_power
new_stick 2; began=${EPOCHREALTIME/[.,]/}; plug stick.img
within 600 has_result || fail "no result"
tenth=$(((${EPOCHREALTIME/[.,]/} - began) / 10000))
ends_with OK; cut_power

for version in {3..12}; do
    new_stick "$version"; plug stick.img
    delay=$((tenth * (version - 3) + tenth * RANDOM / 32768))
    sleep "${delay}e-3"; cut_power
    # The call at boot has ended when it has left its mark, and given the lock back.
    awaits 'test -e /run/ccm-stick.booted && ! test -L /run/ccm-stick.lock'
    holds 'echo $(cat /data/signals); : >/data/signals'
    echo "cut after $delay ms: $(cat board.txt)"
    if has_result && grep -q ^OK out.txt; then
        ! grep idle board.txt || fail "the stick says OK, and the boot had to apply the site"
        has_site "$version"; has_packages "$version"
    fi
    plug stick.img; ends_with OK; pull
    results stick.img; says "OK: version $version "
    has_site "$version"; has_packages "$version"
done
