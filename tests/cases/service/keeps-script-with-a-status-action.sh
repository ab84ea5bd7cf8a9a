# Only the action `status` of these scripts knows whether the service is up. They spell it in four ways, and also have a variable of that name.
# Right: ccm asks them. A service that is up is stable, and one that is down is started.
# Tier: slow
. "$LIB/init-scripts.sh"
scripts_only
manifest <<<'- service: [link: {ensure: running}]'
for dispatch in 'case $1 in start) up ;; status) is_up ;; esac' 'case $1 in start) up ;; "status" | check) is_up ;; esac' \
    'start() { up; }; status() { is_up; }; "$1"' 'if [ "$1" = status ]; then is_up; else up; fi'; do
    program /etc/init.d/S40link <<END
up() { touch /run/link.up; }
is_up() { test -e /run/link.up; status=\$?; return \$status; }
$dispatch
END
    touch /run/link.up; stable
    rm /run/link.up; applies; [ -e /run/link.up ] || fail "not started with: $dispatch"
done
