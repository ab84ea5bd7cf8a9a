# The value of a guard was lost in an edit, so the command that creates a database empties it.
# Right: the run stops, and `ccm check` fails. A list without items only warns.
. "$LIB/slips.sh"
stops() { refuses 1 "$1"; ends 1 ccm check m.yaml; has "$1"; has_text /srv/db orders; }
echo orders >/srv/db
manifest <<'END'
- exec:
    name: cp /dev/null /srv/db
    creates:
END
stops creates
sed -i 's/creates:/& ""/' m.yaml; stops creates
sed -i 's/""/null/' m.yaml; silent; has_text /srv/db ''
echo orders >/srv/db
manifest <<<'- exec: [/bin/true: {control: {if: }}]'; stops 'if has no value'
manifest <<<'- exec: [/bin/true: {control: {unless: ""}}]'; stops 'unless has no value'
manifest <<<'- exec: [/bin/true: {environment: }]'; warning 'environment has no value'
manifest <<<'- exec: [defaults: {creates: /srv/db}, /bin/true: {creates: ""}]'; silent
manifest <<<'- file: [/srv/empty: {ensure: present, content: ""}]'; silent
printf 'machines:\n  gate:\n    address:\n  nas:\n' >mesh.yaml
ends 0 ccm mesh check; has 'address has no value'; lacks 'nas has no value'
