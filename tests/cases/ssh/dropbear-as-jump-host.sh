# Ten access points are behind a router with Dropbear, which takes five unfinished logins from one address.
# Right: ccm reaches all ten with its default flags.
# Tier: slow
. "$LIB/ssh.sh"
need dropbear dropbearkey
target lan 2201 'MaxStartups 100'; installed
dropbearkey -t ed25519 -f /opt/router.key >/dev/null 2>&1
dropbear -F -E -r /opt/router.key -p 127.0.0.1:2222 2>router.log &
printf 'Host router\n  HostName 127.0.0.1\n  Port 2222\n  StrictHostKeyChecking accept-new\n' >>~/.ssh/config
printf 'Host ap*\n  HostName 127.0.0.1\n  Port 2201\n  HostKeyAlias target\n  ProxyJump router\n' >>~/.ssh/config
within 10 ssh ap1 test 1 2>/dev/null || fail "setup: no login through the router"
ends 0 ccm facts --host=ap{1..10} host.info.os
[ "$(grep -c '"linux"' out.txt)" = 10 ] || fail "$(grep -c '"linux"' out.txt) of 10 answer: $(grep -m1 error out.txt)"
