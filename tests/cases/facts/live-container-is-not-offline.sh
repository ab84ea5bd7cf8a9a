# ccm runs in a live container, which has its own process 1 and no systemd. Its image has left SYSTEMD_OFFLINE=1 set.
# Right: it is not offline, and `sysctl` and `mount` act at once.
touch /run/.containerenv
manifest <<'END'
- sysctl: [{net.ipv4.ip_default_ttl: {value: "33"}}]
- mount: [{/srv/ram: {device: tmpfs, fstype: tmpfs}}]
- exec: [{touch /live: {control: {unless: "lookup('facts.offline', false)"}}}]
END
SYSTEMD_OFFLINE=1 applies
[ -e /live ] && mountpoint -q /srv/ram && grep -qx 33 /proc/sys/net/ipv4/ip_default_ttl || fail "taken for an image"
