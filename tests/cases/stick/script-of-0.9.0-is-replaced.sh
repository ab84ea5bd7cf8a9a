# A device has the ccm, the script, the units and the store of 0.9.0. A stick brings today's example.
# Right: the device keeps its name and its stored site, runs nothing twice, and takes later sticks, with either ccm.
# Tier: system
need ccm-0.9.0
. "$LIB/stick-device.sh"
STICK=/srv/sticks/sda1
# Today's ccm makes the bundles.
mv /usr/local/bin/ccm ccm-today; ccm() { /case/ccm-today "$@"; }
cp "$(command -v ccm-0.9.0)" /usr/local/bin/ccm
install /checkout/tests/compat/0.9.0/stick/ccm-stick /usr/local/sbin
unit ccm-stick.service '[Unit]' After=multi-user.target RefuseManualStop=yes '[Service]' Type=oneshot ExecStart=/usr/local/sbin/ccm-stick KillMode=process
unit ccm-stick@.service '[Unit]' 'After=multi-user.target ccm-stick.service' RefuseManualStop=yes \
    '[Service]' Type=oneshot 'ExecStart=/usr/local/sbin/ccm-stick /dev/%I' KillMode=process
new_site() { bundle "$1" "$STICK/$2" "- exec: [{'echo $1 >>/case/runs': {provider: shell}}]" "${@:3}"; }
# gets TEXT: plugs the stick in, and waits for the end of its unit. The stick still has only one result.
gets() {
    quietly nsenter -t "$first" -m -p systemctl start ccm-stick@sda1.service
    has_result "$1" && [ "$(find $STICK/results -name '*.txt' | wc -l)" = 1 ] || fail "not '$1': $(head -n 5 $STICK/results/*.txt)"
}

new_site 1 site.ccm; cp $STICK/site.ccm first.ccm
switch_on; gets 'OK: version 1 '
cp -r stick site; new_site 2 site.ccm '- apply: [stick: {}]'; gets 'OK: version 2 '
quietly cmp /usr/local/sbin/ccm-stick /checkout/examples/stick/ccm-stick
gets 'OK: version 2 '
grep -qx "digest $(cut -d ' ' -f 3 /etc/ccm-stick.done)" $STICK/results/*.txt || fail "the result lacks the digest of the old mark"

cut_power; switch_on
cp first.ccm $STICK/site.ccm; gets 'REFUSED: version 1 is not newer than version 2'
new_site 3 'site (1).ccm' '- apply: [stick: {}]'; gets 'OK: version 3 '
install ccm-today /usr/local/bin/ccm
new_site 4 'site (2).ccm' '- apply: [stick: {}]'; gets 'OK: version 4 '
has_site 4 && [ "$(xargs <runs)" = '1 2 3 4' ] || fail "the runs are: $(xargs <runs)"
