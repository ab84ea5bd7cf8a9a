# A device applies its site every few minutes, before and after a revision that drops a file.
# Right: only runs that change something write to the flash.
. "$LIB/retire.sh"
state() { find /var/lib/ccm /srv -printf '%p %i %T@ %C@\n' | sort; }
is_idle() { local before; before=$(state); sleep 0.1; stable; [ "$(state)" = "$before" ] || fail "a converged run has written"; }
revision <<<'- file: [/srv/a: {content: x}, /srv/b: {content: x}]'; applies; is_idle
revision <<<'- file: [/srv/a: {content: x}]'; applies; gone /srv/b; is_idle
