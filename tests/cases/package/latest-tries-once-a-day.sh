# The lists are a month old, and one source is gone. `latest` is applied in a dry run, on a read-only disk, after a boot and a day later.
# Right: the failed fetch is repeated only after a boot or a day. It does not make the lists new for `refresh`.
# Tier: slow
. "$LIB/apt-mirror.sh"
: >/var/lib/dpkg/status; mirror; offer tool 1; by_hand tool
echo "deb [trusted=yes] $WEB/gone ./" >>/etc/apt/sources.list; date_lists '-30 days'
echo first >/opt/boot_id; quietly mount --bind /opt/boot_id /proc/sys/kernel/random/boot_id
asks() { : >/run/requests; stable m.yaml "${@:2}"; [ -s /run/requests ] || fail "$1 does not ask the mirror"; }
is_quiet() { : >/run/requests; stable m.yaml "${@:2}"; [ ! -s /run/requests ] || fail "$1 asks the mirror"; }
manifest <<<'- package: [tool: {ensure: latest}]'
is_quiet 'a dry run' --noop
quietly mount --bind -o ro /var/lib/apt /var/lib/apt; is_quiet 'a read-only disk'; umount /var/lib/apt
asks 'the first run'; [ ! -e /var/lib/ccm/stale-package-lists ] || fail "an agent would ask in each run"
is_quiet 'the second run'
echo second >/opt/boot_id; asks 'a boot'; is_quiet 'the second run of a boot'
touch -d '-25 hours' /var/lib/ccm/package-lists-tried; asks 'the next day'; is_quiet 'the second run of a day'
manifest <<<'- package: [tool: {ensure: latest, refresh: 48h}]'; asks refresh

# "*" needs the lists, also after `latest` has tried.
stop_serving; rm -r /var/lib/ccm; date_lists '-30 days'
manifest <<<'- package: [tool: {ensure: latest}, "*": {ensure: latest}]'; refuses 4 'no source of packages'
