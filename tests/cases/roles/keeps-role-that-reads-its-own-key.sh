# A role's default reads its own key, as in Ansible. A shared file replaces it.
# Right: the shared value is written.
. "$LIB/one-role.sh"
role '{port: "{{ Data.port ?? 80 }}"}' '{{ Data.port }}'; echo 'data: {port: 8080}' >all.yaml
manifest <<<'- apply: [role: {}]'; echo '  shared_data: [all.yaml]' >>m.yaml
applies; has_text /srv/out 8080
