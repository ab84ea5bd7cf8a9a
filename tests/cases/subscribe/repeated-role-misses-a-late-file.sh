# A role with a wildcard is applied twice, and a file that matches comes after both.
# Right: the command of each role is refreshed once more, without a warning.
manifest role.yaml <<'END'
- file: ["/srv/{{ Data.name }}": {ensure: present}]
- exec: [count: {provider: shell, command: echo >>/run/calls, refreshonly: true, subscribe: ["file#/srv/*"]}]
END
manifest <<'END'
- apply: [role.yaml: {each: [a, b], data: {name: "{{ Item }}"}}]
- file: [/srv/late: {ensure: present}]
END
applies; has_text <(grep -c level=WARN out.txt) 0; has_text <(wc -l </run/calls) 4; stable
