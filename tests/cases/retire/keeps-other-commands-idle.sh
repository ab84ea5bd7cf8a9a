# Two roles have a command of one name, and one role loses a file. A third command leaves the site together with its file.
# Right: neither the other role's command runs, nor the dropped one.
. "$LIB/retire.sh"
manifest role.yaml <<'END'
- file: ["/srv/{{ Data.name }}-{{ Item }}": {each: "{{ Data.items }}", content: x, alias: items}]
- exec: [load: {provider: shell, command: "echo x >>/srv/{{ Data.name }}.log", refreshonly: true, subscribe: ["file#items"]}]
END
roles() { echo "- apply: [role.yaml: {data: {name: one, items: [$1]}}, role.yaml: {data: {name: two, items: [a]}}]"; }
revision <<END; applies
$(roles 'a, b')
- file: [/srv/seed: {content: x}]
- exec: [import: {provider: shell, command: echo x >>/srv/import.log, refreshonly: true, subscribe: ["file#/srv/seed"]}]
END
roles a | revision; applies; gone /srv/one-b /srv/seed
has_text /srv/two.log x; has_text /srv/import.log x; stable
