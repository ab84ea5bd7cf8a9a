# An unselected resource would make the `control` of a file and of a role true, before a selected `purge`.
# Right: both files stay, as in a whole run. The file of a role that its data switches off goes.
# With everything selected, `purge` follows `control` again.
mkdir tree /srv/conf.d; touch /srv/conf.d/{file,role,off}; echo off >/srv/switch
for name in role off; do manifest $name.yaml <<<"- file: [/srv/conf.d/$name: {ensure: present}]"; done
manifest <<'END'
- file:
    - /srv/switch: {ensure: present, content: "on"}
    - /srv/conf.d/file: {ensure: present, control: {if: "file('/srv/switch') == 'on'"}}
- apply: [role.yaml: {control: {if: "file('/srv/switch') == 'on'"}}, off.yaml: {control: {if: "false"}}]
- file: [/srv/conf.d: {ensure: directory, source: tree, recurse: true, purge: true}]
END
applies m.yaml --select 'file#/srv/conf.d'
has_text <(cd /srv/conf.d && echo *) 'file role'
sed -i 's/content: "on"/content: "off"/' m.yaml
applies m.yaml --select '*#*'
has_text <(ls /srv/conf.d) ''
