# Manifests that are valid, but do not do what their authors expect from other tools.
# Right: a dry run warns of each. An absent list with values, and a file whose lines end with CR alone, are refused.
warns() { applies --noop m.yaml; grep -q "$1" out.txt || fail "no warning: $1"; }
echo '- group: [staff: {ensure: absent, members: [bob]}]' | manifest
warns 'the whole group'
mkdir -p /etc/config; printf "config interface lan\nlist dns a\nlist dns b\n" >/etc/config/network
echo '- uci: [network.lan.dns: {ensure: absent, values: [a]}]' | manifest
refuses 1 'the whole list' --noop m.yaml
printf 'none /srv/t tmpfs size=1m 0 0\rproc /proc proc defaults 0 0\r' >/etc/fstab
echo '- mount: [/srv/t: {ensure: present, device: none, fstype: tmpfs}]' | manifest
exits 4 ccm apply m.yaml && grep -q proc /etc/fstab || fail "an entry is lost"
