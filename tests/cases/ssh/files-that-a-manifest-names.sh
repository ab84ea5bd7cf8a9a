# One manifest names files in every way, partly by the facts of the target.
# Right: the target ends as a local run does, and gets no other file.
# Tier: slow
. "$LIB/ssh.sh"
target gate 2201; installed
mkdir -p repo/{files,hosts,roles/a,roles/unused,lib,tree/empty,pages,bin}; cd repo || exit 1
for file in files/{gate,nas}.conf lib/{role,inner,then,else,flag,page,unused} tree/leaf roles/a/{own,x.key,notes} roles/unused/own; do echo "$file" >"$file"; done
echo '*.key' >.ccmignore; echo notes >roles/a/.ccmignore; chmod 750 tree
echo "{{ file('lib/inner') }}" >outer.templ
echo '[[ file("lib/page") ]]' >pages/index
printf '#!/bin/sh\necho script >/srv/t/script\n' >bin/setup; chmod +x bin/setup
echo true >bin/guard
manifest roles/a/second.yaml <<<'- exec: [/bin/false: {in_folder: true, unless: sh -c "test -e ow?"}]'
tar czf lib/tree.tgz tree
manifest hosts/gate.yaml <<<'- apply: [../roles/a: {}]'
manifest roles/a/manifest.yaml <<'END'
- file: [defaults: {ensure: present}, /srv/t/role: {source: ../../lib/role}, /srv/t/own: {source: own}]
- apply: [second.yaml: {}]
- exec: [where: {command: /bin/sh -c "pwd >/srv/t/where", creates: /srv/t/where}]
END
echo 'ccm: {resources_jet_file: list.jet}' >list.yaml
cat >list.jet <<'END'
- file:
    name: /srv/t/jet-[[ Facts.host.info.hostname ]]
    ensure: present
[[ if Facts.host.info.hostname == "nas" ]]
    source: lib/then
[[ else ]]
    source: lib/else
[[ end ]]
END
manifest site.yaml <<'END'
- file:
    - defaults: {ensure: present}
    - /srv/t: {ensure: directory}
    - /srv/t/conf: {source: "files/{{ Facts.host.info.hostname }}.conf"}
    - /srv/t/nested: {content: "{{ template('outer.templ') }} {{ fileExists('lib/flag') }} {{ fileExists('lib/gone') }}"}
    - /srv/t/folder: {content: "{{ template('example' + '.com') }} {{ fileExists('roles/unused') }}"}
    - /srv/t/verbatim: {content: "${file('lib/unused')}", template: false}
    - /srv/t/removed: {ensure: "{{ 'absent' }}", source: lib/gone}
    - /srv/t/tree: {ensure: directory, source: tree, recurse: true}
    - /srv/t/never: {source: lib/gone, control: {if: "false"}}
- scaffold: [/srv/t/pages: {ensure: present, source: pages}]
- archive: [/srv/t/tree.tgz: {ensure: present, url: lib/tree.tgz, owner: root, group: root}]
- exec: [./bin/setup: {creates: /srv/t/script}]
- exec: [/bin/false: {in_folder: true, unless: sh bin/guard}]
- apply:
    - "hosts/{{ Facts.host.info.hostname }}.yaml": {}
    - list.yaml: {control: {if: "Facts.host.info.hostname == 'gate'"}}
END
applies --info --host gate site.yaml
sent=$(sed -n 's/.*msg=sending file=//p' out.txt | sort | xargs)
[ "$sent" = "$(echo bin/{guard,setup} files/{gate,nas}.conf hosts/gate.yaml lib/{else,flag,inner,page,role,then,tree.tgz} list.{jet,yaml} outer.templ pages/index \
    roles/a/{manifest.yaml,own,second.yaml} site.yaml tree/leaf)" ] || fail "sent: $sent"
stable --host gate site.yaml
hostname gate; applies site.yaml
state='find /srv/t -printf "%p %m\n" -type f -exec md5sum {} + | sort'
diff <(sh -c "$state") <(on gate sh -c "$state") || fail "the machines differ"
on gate mkdir -p /srv/disk/{etc,srv/t}; sed -i '/exec/d; /apply/d' roles/a/manifest.yaml
applies --host gate --root /srv/disk hosts/gate.yaml; on gate test -e /srv/disk/srv/t/role || fail "no role on the disk"
