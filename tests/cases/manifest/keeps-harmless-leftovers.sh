# A site has a note, an unused value, a retired override, a wrapped item and a list that is commented out.
# Right: none of them changes a result, so the run succeeds.
. "$LIB/first-change.sh"
site "$(cat <<'END'
hierarchy: {order: ["os:{{ Facts.host.info.os }}"]}
data:
  # @todo raise this
  port: 1
  spare: "/home/{{ Data.nobody }}"
  lines:
    - a long sentence that
      goes on here
overrides: {"os:linux": {port: 2, contact: the night shift}, "env:old": {port: 3}}
END
)" <<'END'
- file: [/srv/out: {content: "{{ Data.port }} {{ Data.lines[0] }}"}]
- exec:
    - touch /srv/ran:
        environment:
        # - DEBUG=1
END
applies; has_text /srv/out '2 a long sentence that goes on here'; [ -e /srv/ran ] || fail "the command has not run"
