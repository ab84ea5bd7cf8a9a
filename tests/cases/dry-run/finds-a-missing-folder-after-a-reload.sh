# A user adds a site to a running web server, and forgets the folder of its page.
# Right: the dry run fails the page, as the real run does.
install /dev/null /etc/init.d/rcS; printf '#!/bin/sh\nexit 0\n' | install /dev/stdin /etc/init.d/S50web
manifest <<'END'
- file: [/etc/web.conf: {ensure: present, content: shop}]
- service: [web: {ensure: running, provider: sysv, on_change: reload, subscribe: ["file#/etc/web.conf"]}]
- file: [/var/www/shop/index.html: {ensure: present, content: hello}]
END
mkdir -p /var/www; ends 4 ccm apply --noop m.yaml
grep -q 'index.html failed' out.txt && grep -qE 'Failed Resources: *1$' out.txt || fail "another resource fails"
refuses 4 'index.html failed'
