# A user asks a script beside the manifest, as `unless: ./ready.sh` of an exec does. The script says yes.
# Right: ccm refuses the relative program, since the command runs in /. "Not found" must not count as "no".
printf '#!/bin/sh\nexit 0\n' >ready.sh; chmod +x ready.sh; echo rows >/srv/database
manifest <<'END'
- exec:
    - truncate -s 0 /srv/database: {control: {unless: "succeeds('./ready.sh')"}}
END
ccm apply m.yaml >out.txt 2>&1; code=$?
has_text /srv/database rows
[ $code = 4 ] && grep -qF ready.sh out.txt || fail "exit $code: $(cat out.txt)"
