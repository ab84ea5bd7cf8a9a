# The example roles demand a list with type(value).
# Right: a list passes without a word.
. "$LIB/counted.sh"
strict <<'END'
- file:
    - /srv/ports: {content: "{{ join(Data.lan_ports, ' ') }}"}
END
echo $'data:\n  # @validate type(value) == "array"\n  lan_ports: [eth1]' >>m.yaml
applies; has_text /srv/ports eth1
! grep -q lan_ports out.txt || fail "a needless warning"
