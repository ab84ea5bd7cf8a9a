# An `assert` that a list is not empty becomes @validate, as docs/coming-from.md says. The list is empty.
# Right: the rule tests the whole list, so the run stops.
. "$LIB/counted.sh"
strict <<'END'
- file:
    - /srv/ports: {content: "ports={{ join(Data.lan_ports, ' ') }}"}
END
echo $'data:\n  # @validate len(value) > 0\n  lan_ports: []' >>m.yaml
refuses 1 '"lan_ports" failed validation'; ends 1 ccm check m.yaml; ends 1 ccm hiera parse m.yaml
sed -i 's/lan_ports: \[\]/lan_ports: [lan1]/' m.yaml; applies; has_text /srv/ports ports=lan1
