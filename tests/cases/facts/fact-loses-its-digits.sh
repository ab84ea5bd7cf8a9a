# The user gives a machine the fact `site: 010`, and has an override for `site:010`. YAML reads the fact as 8.
# Right: the resource that reads a key of that override fails, and names the place of the fact. The others run.
. "$LIB/first-change.sh"
mkdir -p /etc/choria/ccm; printf '%s\n' 'city: berlin' 'site: 010' >/etc/choria/ccm/facts.yaml
manifest <<<'- file: [/srv/gateway: {content: "{{ Data.gateway }}"}, /srv/other: {content: x}]'
cat >>m.yaml <<'END'
data: {gateway: 10.0.0.1}
hierarchy: {order: ["site:{{ Facts.site }}"]}
overrides: {"site:010": {gateway: 10.0.10.1}}
END
refuses 4 facts.yaml:2; unwritten /srv/gateway; has_text /srv/other x
