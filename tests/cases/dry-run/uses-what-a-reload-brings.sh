# A role reloads a running daemon, which then makes a folder for its new instance. The caller writes into that folder.
# Right: the dry run succeeds, as the real run does.
install /dev/null /etc/init.d/rcS; printf '#!/bin/sh\n[ "$1" = status ] || mkdir -p /var/lib/shop\n' | install /dev/stdin /etc/init.d/S50web
manifest role.yaml <<'END'
- file: [/etc/web.conf: {ensure: present, content: shop}]
- service: [web: {ensure: running, provider: sysv, on_change: reload, subscribe: ["file#/etc/web.conf"]}]
END
manifest <<<$'- apply: [role.yaml: {}]\n- file: [/var/lib/shop/settings: {ensure: present}]'
applies --noop m.yaml; applies; [ -e /var/lib/shop/settings ] || fail "no file"
