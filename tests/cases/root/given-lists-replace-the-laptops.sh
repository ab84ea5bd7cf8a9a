# A run with --root is given the board's processors, as its warning advises. The image and --facts also share a list of the site.
# Right: the board's list replaces the laptop's, and the site's own lists are joined. On a running machine, all lists are joined.
mkdir -p card/etc/choria/ccm; echo 'groups: [base]' >card/etc/choria/ccm/facts.yaml
printf '%s\n' 'groups: [web]' 'cpu: {info: [{modelName: Cortex-A8}]}' 'network: {default_ipv4: 192.0.2.7}' >board.yaml
manifest <<'END'
- file:
    - /etc/a:
        allow_warnings: [builder-facts]
        content: "{{ len(Facts.cpu.info) == 1 }} {{ join(Facts.groups, ' ') }} {{ Facts.network.default_ipv4 }} {{ Facts.network.interfaces[0].name }}"
END
applies --root card --facts board.yaml m.yaml; has_text card/etc/a 'true base web 192.0.2.7 lo'
applies --not-booted --facts board.yaml m.yaml; has_text /etc/a 'true web 192.0.2.7 lo'
applies --facts board.yaml m.yaml; has_text /etc/a 'false web 192.0.2.7 lo'
