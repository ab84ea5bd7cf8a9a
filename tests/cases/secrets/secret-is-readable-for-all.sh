# The user writes a password of `secrets` into new files, and gives no `mode`.
# Right: only the owner can read them, or also the `group` that the resource names.
. "$LIB/secret-data.sh"
with_secrets <<'END'
- file:
    - /etc/backup.conf: {content: "password = {{ Data.password }}\n"}
    - /etc/default/backup: {into: ini, group: daemon, values: {PASSWORD: "{{ Data.password }}"}}
END
applies; has_text /etc/backup.conf 'password = correct-horse'
has_modes 600 /etc/backup.conf; has_modes 640 /etc/default/backup; stable
