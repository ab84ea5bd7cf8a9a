# Shared files switch a default off with null, start a declared list, and copy it before it grows. The machine adds to a built map.
# Right: the default is off, guests are not trusted, and the map has both keys.
. "$LIB/strict.sh"
echo 'data: {proxy: null, nets: null, base: 80, ports: {web: "{{ Data.base }}"}}' >a.yaml
echo "data: {nets: \"{{ concat(Data.nets ?? [], ['office']) }}\"}" >b.yaml
echo 'data: {trusted: "{{ Data.nets }}"}' >c.yaml
echo "data: {nets: \"{{ concat(Data.nets, ['guests']) }}\"}" >d.yaml
mkdir role; manifest role/manifest.yaml <<'END'
- file: [/srv/out: {mode: "0644", content: "{{ Data.proxy ?? 'direct' }} {{ join(Data.trusted, ',') }} {{ Data.ports.web }} {{ Data.ports.ssh }}"}]
END
echo 'data: {proxy: cache.example}' >>role/manifest.yaml
strict '  shared_data: [a.yaml, b.yaml, c.yaml, d.yaml]' <<<'- apply: [role: {}]'
echo 'data: {more: {ssh: 22}, ports: "{{ Data.more }}"}' >>m.yaml
applies; has_text /srv/out 'direct office 80 22'
