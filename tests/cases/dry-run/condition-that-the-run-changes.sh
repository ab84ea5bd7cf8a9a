# A role rewrites or removes a file, and only then creates a directory. Its caller writes there.
# Right: each dry run succeeds, as its real run does.
manifest <<<$'- apply: [role.yaml: {}]\n- file: [/srv/d/a: {ensure: present}]'
role() { rm -rf /srv/d /srv/flag; echo off >/srv/flag; printf -- '- %s\n' "$@" | manifest role.yaml; applies --noop m.yaml; applies; }
role 'file: [/srv/flag: {ensure: present, content: set}]' "file: [/srv/d: {ensure: directory, control: {if: \"file('/srv/flag') == 'set'\"}}]"
role 'file: [/srv/flag: {ensure: absent}]' "file: [/srv/d: {ensure: directory, control: {unless: \"fileExists('/srv/flag')\"}}]"
