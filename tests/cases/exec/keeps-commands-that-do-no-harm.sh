# Commands have a relative `creates` that fits, a reboot for later, a reboot or bash's syntax that is not due, and a switch that is not set.
# Right: the run succeeds, and only the first two commands run.
. "$LIB/first-change.sh"
need dash; ln -sf "$(command -v dash)" /bin/sh
mkdir build; printf '#!/bin/sh\necho "$*" >>/srv/calls\n' >/srv/shutdown; chmod +x /srv/shutdown
site <<'END'
- exec:
    - touch out: {cwd: build, creates: build/out}
    - /srv/shutdown -r +5: {}
    - /srv/shutdown -r now: {creates: /srv/first}
    - "touch /srv/again &>/dev/null": {provider: shell, creates: /srv/first}
    - touch /srv/debug: {control: {if: Data.debug}}
- file: [/srv/last: {content: x}]
END
applies; has_text /srv/calls '-r +5'
[ -e build/out ] || fail "the first command has not run"; srv_has calls first last shutdown
