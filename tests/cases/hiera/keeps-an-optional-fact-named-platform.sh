# Only some machines have the site's own fact `platform`. `host.info` has a key of that name too.
# Right: the other machines get no warning.
. "$LIB/slips.sh"
cat >m.yaml <<'END'
data: {console: tty1}
hierarchy: {order: ["platform:{{ lookup('facts.platform', '') }}"]}
overrides: {"platform:kiosk": {console: ttyS0}}
ccm: {strict: true, resources: [file: [/srv/a: {ensure: present, content: "{{ Data.console }}"}]]}
END
applies --fact platform=kiosk m.yaml; has_text /srv/a ttyS0
applies; lacks level=WARN; has_text /srv/a tty1
