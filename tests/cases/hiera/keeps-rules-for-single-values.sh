# A rule for addresses stands above a list, an empty list and a map.
# Right: every address is valid, so the run succeeds.
. "$LIB/first-change.sh"
rule='  # @validate isIPv4(value)'
site "$(printf '%s\n' data: "$rule" '  dns: [192.0.2.1, 192.0.2.2]' "$rule" '  ntp: []' "$rule" '  hosts: {gate: 192.0.2.1}')" <<'END'
- file: [/srv/out: {content: "{{ join(Data.dns, ' ') }} {{ len(Data.ntp) }} {{ Data.hosts.gate }}"}]
END
applies; has_text /srv/out '192.0.2.1 192.0.2.2 0 192.0.2.1'
