# The `control` of an unselected file and of an unselected role becomes true during the run, before a selected `purge`.
# Right: as in a whole run, both files stay. The file of a role that stays switched off goes.
mkdir tree /srv/conf.d; touch /srv/conf.d/{file,role,off}; echo off >/srv/switch
for name in role off; do manifest $name.yaml <<<"- file: [/srv/conf.d/$name: {ensure: present}]"; done
manifest <<'END'
- file:
    - /srv/switch: {ensure: present, content: "on"}
    - /srv/conf.d/file: {ensure: present, control: {if: "file('/srv/switch') == 'on'"}}
- apply: [role.yaml: {control: {if: "file('/srv/switch') == 'on'"}}, off.yaml: {control: {if: "false"}}]
- file: [/srv/conf.d: {ensure: directory, source: tree, recurse: true, purge: true}]
END
applies m.yaml --select 'file#/srv/switch' --select 'file#/srv/conf.d'
has_text <(cd /srv/conf.d && echo *) 'file role'
