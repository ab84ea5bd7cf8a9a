# An `assert` that a list is not empty becomes @validate, as docs/coming-from.md says. The list is empty.
# Right: a plain warning names the key, since its rule never runs.
. "$LIB/counted.sh"
strict <<'END'
- file:
    - /srv/ports: {content: "ports={{ join(Data.lan_ports, ' ') }}"}
END
echo $'data:\n  # @validate len(value) > 0\n  lan_ports: []' >>m.yaml
ends 0 ccm check m.yaml
grep -i warn out.txt | grep -q lan_ports || fail "no warning: $(tail -1 out.txt)"
