# The first run selects the `file` with the mode of a key, but not its command. Another command is switched off.
# Right: no empty key is made, so the whole run makes the key. The other file is created.
manifest <<'END'
- exec:
    - cp /etc/passwd /srv/key: {creates: /srv/key}
    - cp /etc/passwd /srv/log: {creates: /srv/log, control: {if: "false"}}
- file: [/srv/key: {ensure: present, mode: "0600"}, /srv/log: {ensure: present}]
END
refuses 4 'exec#cp /etc/passwd /srv/key' --select 'file#*' m.yaml; has_text <(ls /srv) log
applies; cmp -s /etc/passwd /srv/key || fail "the key is empty"
stable --select 'file#*' m.yaml
