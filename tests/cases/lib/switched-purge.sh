# A manifest that turns /srv/switch on, and then purges /srv/conf.d. There, `file` and `role` depend on the switch, and `off` is never wanted.
mkdir tree /srv/conf.d; touch /srv/conf.d/{file,role,off}; echo off >/srv/switch
for name in role off; do manifest $name.yaml <<<"- file: [/srv/conf.d/$name: {ensure: present}]"; done
manifest <<'END'
- file:
    - /srv/switch: {ensure: present, content: "on"}
    - /srv/conf.d/file: {ensure: present, control: {if: "file('/srv/switch') == 'on'"}}
- apply: [role.yaml: {control: {if: "file('/srv/switch') == 'on'"}}, off.yaml: {control: {if: "false"}}]
- file: [/srv/conf.d: {ensure: directory, source: tree, recurse: true, purge: true}]
END
