# Over ssh, the user gives Dropbear a wrong option. The restart ends the server, and only the user's own session is left.
# Right: the run fails and is undone, so Dropbear listens again.
. "$LIB/init-scripts.sh"
scripts_only; dropbear_script /etc/init.d/S50dropbear; connected
manifest <<'END'
- file: [/etc/default/dropbear: {content: OPTIONS=--no-passwords}]
- service: [dropbear: {subscribe: ['file#/etc/default/dropbear']}]
END
refuses 4 'service#dropbear' --undo-on-failure m.yaml
grep -qx OPTIONS= /etc/default/dropbear && within 10 has_server || fail "not undone: $(tail -1 out.txt)"
