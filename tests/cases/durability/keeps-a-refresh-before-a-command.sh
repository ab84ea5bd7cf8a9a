# Another program commits the disk between an entry of the journal and a pending refresh. A `validate` then copies the disk.
# Right: the copy has the pending refresh.
# Tier: slow
. "$LIB/ext4.sh"
need strace
card; echo a >/srv/conf; install -d -m 700 /var/lib/ccm /var/lib/ccm/pending; sync -f /srv
printf '#!/bin/sh\ncp --sparse=always /case/card.img /case/card.cut\n' | install /dev/stdin cut
manifest <<'Y'
- file: [/srv/conf: {content: "x\n", into: block}]
- exec: [/bin/true: {}]
- line: [/srv/conf: {line: y, alias: second, validate: '/case/cut %'}]
- exec: [/bin/echo: {refreshonly: true, subscribe: ['line#second']}]
Y
(within 10 compgen -G '/var/lib/ccm/pending/.*.ccm' >/dev/null; commit card) &
ends 0 strace -o calls.txt -P /var/lib/ccm/pending -e trace=renameat -e inject=renameat:delay_enter=2s:when=1 ccm apply --undoable m.yaml
restart card; [ -n "$(ls /after/card/var/lib/ccm/pending)" ] || fail "the pending refresh was not on the disk"
