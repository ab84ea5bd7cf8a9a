# Slips lie in unread values, in a message, and in the override of another machine.
# Right: the run succeeds. The check fails for that override.
. "$LIB/first-change.sh"
site "$(cat <<'END'
  post_message: "Reach me at {{ Facts.network.default_ipv4 }}"
hierarchy: {order: ["os:{{ Facts.host.info.os }}"]}
data:
  port: 80
  listen: "{{ Facts.network.default_ipv4 }}:53"
  panel: Touch display 7"
  greeting: Hello,
overrides: {"os:other": {prot: 81}}
END
)" <<<'- file: [/srv/port: {content: "{{ Data.port }}"}]'
applies; has_text /srv/port 80
ends 1 ccm check m.yaml; grep -q '^error.*prot' out.txt || fail "the check misses the override"
