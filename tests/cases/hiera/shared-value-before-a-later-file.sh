# Shared files start a list under its own name, copy it before it grows, and read a key that only a later file has.
# Right: there is no circle, and guests do not become trusted.
. "$LIB/counted.sh"
echo "data: {nets: \"{{ concat(Data.nets ?? [], ['office']) }}\", zone: \"{{ Data.site ?? 'main' }}\"}" >a.yaml
echo 'data: {trusted: "{{ Data.nets }}"}' >b.yaml
echo "data: {nets: \"{{ concat(Data.trusted, ['guests']) }}\", site: lab}" >c.yaml
strict <<'END'
- file: [/srv/out: {content: "{{ join(Data.trusted, ',') }} {{ join(Data.nets, ',') }} {{ Data.zone }}"}]
END
echo '  shared_data: [a.yaml, b.yaml, c.yaml]' >>m.yaml
applies; has_text /srv/out 'office office,guests main'
