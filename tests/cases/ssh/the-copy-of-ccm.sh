# The upload is cut off; two senders come at once; the copy is replaced by another program.
# Right: only a whole and verified ccm runs, and only one copy stays.
# Tier: slow
. "$LIB/ssh.sh"
BANNER='printf Welcome; ' target gate 2201
manifest <<<'- file: [/srv/a: {ensure: present, content: a}]'
printf '#!/bin/bash\nexec ssh "$@" < <(stdbuf -o0 head -c 100000)\n' >cut-off; chmod +x cut-off
one_line 1 'nothing was run' --host gate --ssh ./cut-off m.yaml
[ -z "$(on gate find /tmp /run/ccm-0 /srv -type f 2>/dev/null)" ] || fail "a part stays: $(on gate find /tmp -type f)"

on gate install -D /bin/true /tmp/ccm-0/0123/ccm
ccm apply --host gate m.yaml >other.txt 2>&1 &
applies --host gate m.yaml
wait $! || fail "the second sender: $(tail -1 other.txt)"
on gate test ! -e /tmp/ccm-0/0123 || fail "an older copy stays"
copy=$(copies gate); [[ $copy == /tmp/ccm-0/*/ccm && $copy != *$'\n'* ]] || fail "the copies: $copy"

printf '#!/bin/sh\n: >/srv/ran\n' | on gate tee "$copy" >/dev/null
stable --host gate m.yaml
on gate test ! -e /srv/ran || fail "a changed copy was run"
