# The cookbook's administrator, for each entry of a list with a state. One entry becomes absent.
# Right: that account and its sudoers file go, and the other stays. The removal needs no program to validate.
need visudo
admins() { manifest <<END; }
- user:
    - "{{ Key }}": {each: &admins {stayer: present, leaver: $1}, ensure: "{{ Item }}", shell: /bin/bash}
- file:
    - "/etc/sudoers.d/{{ Key }}":
        each: *admins
        ensure: "{{ Item }}"
        mode: "0440"
        content: "{{ Key }} ALL=(ALL) NOPASSWD: ALL\n"
        validate: visudo -cf %
END
admins present; applies
admins absent; applies --noop m.yaml; works
[ -e /etc/sudoers.d/stayer ] && [ ! -e /etc/sudoers.d/leaver ] && exits 1 id leaver || fail "the wrong administrators are left"
stable

for command in 'false %' 'uninstalled %'; do
    touch /srv/old; manifest <<<"- file: [/srv/old: {ensure: absent, validate: $command}]"
    applies --noop m.yaml; applies
    [ ! -e /srv/old ] || fail "'$command' keeps the file"
done
manifest <<<'- file: [/srv/folder: {ensure: directory, validate: true %}]'; refuses 1 'only for the content'
