# One role is applied twice. The first loses a file with its data, and its command then fails once. The site comes under a new name.
# Right: only the first role's command runs, and the next run repeats it. Then nothing is pending.
. "$LIB/retire.sh"
manifest role.yaml <<'END'
- file: ["/srv/{{ Data.name }}-{{ Item }}": {each: "{{ Data.items }}", content: x, alias: items}]
- exec: [load: {provider: shell, command: "test ! -e /srv/broken && echo x >>/srv/{{ Data.name }}.log", refreshonly: true, subscribe: ["file#items"]}]
END
roles() { revision <<<"- apply: [role.yaml: {data: {name: one, items: [$1]}}, role.yaml: {data: {name: two, items: [a]}}]"; }
roles 'a, b'; applies; rm /srv/*.log
roles a; touch /srv/broken; refuses 4 exec#load; gone /srv/one-b
rm /srv/broken; mv m.yaml next.yaml; applies next.yaml
has_text /srv/one.log x; gone /srv/two.log; stable next.yaml
[ -z "$(ls /var/lib/ccm/pending)" ] || fail "a refresh is still pending"
