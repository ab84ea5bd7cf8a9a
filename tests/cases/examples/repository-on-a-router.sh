# Applies examples/repository to its router, with stand-ins for procd.
# Right: no slip is reported, both services are reloaded once, and a second run changes nothing. Without its role, the Wi-Fi goes.
. "$LIB/openwrt.sh"
need age age-keygen
cp -r /checkout/examples/repository/. .
ends 0 sh -ec "$(sed -n '/^```sh/,/^```/{/^```/!p}' README.md)"
router
for name in dropbear network; do
    script $name 20 USE_PROCD=1 'start_service() { procd_open_instance; }' "reload_service() { echo $name >>/run/reloaded; }"
    /etc/init.d/$name start
done
echo 'config dropbear' >/etc/config/dropbear; echo "config wifi-device 'radio0'" >/etc/config/wireless

applies gate.yaml
exits 1 grep level=WARN out.txt || fail "the run warns"
grep -q MaxAuthTries /etc/config/dropbear && grep -q "mode 'ap'" /etc/config/wireless || fail "a setting is missing"
stable gate.yaml
has_text /run/reloaded $'dropbear\nnetwork'

sed -i '\|roles/wifi|d' gate.yaml; applies gate.yaml
grep -q radio0 /etc/config/wireless && exits 1 grep "mode 'ap'" /etc/config/wireless || fail "the router has: $(cat /etc/config/wireless)"
