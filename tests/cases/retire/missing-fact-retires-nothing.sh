# A file of facts is missing for one run, so the override with all sensors vanishes. Later the fact gets another value.
# Right: the first run retires nothing, names the fact and exits 4. The new value retires them, although `each` is then empty.
. "$LIB/retire.sh"
mkdir -p /etc/choria/ccm
revision <<'END'
- file:
    - /srv/mark: {content: x}
    - "/srv/{{ Item }}": {each: "{{ Data.sensors }}", content: x}
END
cat >>m.yaml <<'END'
data: {sensors: []}
hierarchy: {order: ["plant:{{ lookup('facts.plant', '') }}"]}
overrides: {"plant:north": {sensors: [boiler, pump]}, "plant:store": {sensors: []}}
END
echo 'plant: north' >/etc/choria/ccm/facts.yaml; applies
rm /etc/choria/ccm/facts.yaml
for run in 1 2; do ends 4 ccm apply m.yaml; there /srv/{boiler,pump}; reports plant missing; done
echo 'plant: store' >/etc/choria/ccm/facts.yaml; applies; gone /srv/{boiler,pump}
