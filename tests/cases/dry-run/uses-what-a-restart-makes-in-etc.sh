# A role turns on TLS and restarts a running daemon, which then makes /etc/NAME/ssl. The caller writes into that folder.
# Right: the dry run succeeds, as the real run does.
install /dev/null /etc/init.d/rcS; printf '#!/bin/sh\n[ "$1" = status ] || mkdir -p /etc/broker/ssl\n' | install /dev/stdin /etc/init.d/S50broker
mkdir /etc/broker
manifest role.yaml <<'END'
- file: [/etc/broker/main.conf: {ensure: present, content: tls}]
- service: [broker: {ensure: running, provider: sysv, subscribe: ["file#/etc/broker/main.conf"]}]
END
manifest <<<$'- apply: [role.yaml: {}]\n- file: [/etc/broker/ssl/clients.pem: {ensure: present}]'
applies --noop m.yaml; applies; [ -e /etc/broker/ssl/clients.pem ] || fail "no file"
