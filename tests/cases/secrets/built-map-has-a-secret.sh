# `data` parses a secret with `fromJSON`, as the manual advises for transformed secrets. A new file gets a member, and another the keys.
# Right: only the owner can read the first file, and everybody the second.
. "$LIB/secret-data.sh"
with_secrets "{account: '{\"token\": \"correct-horse-battery\"}'}" <<'END'
- file:
    - /etc/app.conf: {content: "token = {{ Data.parsed.token }}\n"}
    - /etc/app.keys: {content: "{{ join(keys(Data.parsed), ' ') }}\n"}
END
echo 'data: {parsed: "{{ fromJSON(Data.account) }}"}' >>m.yaml
applies; is_private /etc/app.conf; has_modes 644 /etc/app.keys
