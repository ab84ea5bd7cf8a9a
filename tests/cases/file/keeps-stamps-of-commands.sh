# Empty files are stamps: some stop a command on purpose, and some follow it. One may be a key whose command a guard holds back.
# Right: the runs succeed, and ccm warns only of that one.
manifest role.yaml <<<'- exec: [of-role: {command: "false", creates: /srv/of-caller}]'
manifest <<'END'
- file:
    - /srv/of-caller: {ensure: present, mode: "0644"}
    - /srv/declared: {content: "", mode: "0644"}
    - /srv/conditional: {ensure: present, mode: "0644", control: {if: "true"}}
    - /srv/refreshed: {ensure: present, mode: "0644"}
- apply: [role.yaml: {}]
- exec:
    - declared: {command: "false", creates: /srv/declared}
    - conditional: {command: "false", creates: /srv/conditional}
    - refreshed: {command: "true", creates: /srv/refreshed, subscribe: [file#/srv/declared]}
    - cp /dev/null /srv/own: {creates: /srv/own}
    - cp /etc/passwd /srv/guarded: {creates: /srv/guarded, onlyif: test -e /srv/ready}
    - touch /srv/private-stamp: {creates: /srv/private-stamp}
    - migrate: {command: "false", creates: /srv/stamp, onlyif: test -e /srv/old}
- file:
    - /srv/own: {ensure: present, mode: "0644"}
    - /srv/guarded: {ensure: present, mode: "0600"}
    - /srv/private-stamp: {ensure: present, mode: "0600"}
    - /srv/stamp: {ensure: present, mode: "0644"}
END
applies; stable
has_text <(grep -o 'the empty file [^ ]*' out.txt | cut -d' ' -f4 | xargs) /srv/guarded
