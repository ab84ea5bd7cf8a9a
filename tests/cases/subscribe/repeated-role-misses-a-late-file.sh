# A role with a wildcard is applied twice, and a file that matches comes after both.
# Right: one warning.
manifest role.yaml <<'END'
- file: ["/srv/{{ Data.name }}": {ensure: present}]
- exec: [/bin/true: {refreshonly: true, subscribe: ["file#/srv/*"]}]
END
manifest <<'END'
- apply: [role.yaml: {each: [a, b], data: {name: "{{ Item }}"}}]
- file: [/srv/late: {ensure: present}]
END
applies; has_text <(grep -c 'is not refreshed' out.txt) 1
