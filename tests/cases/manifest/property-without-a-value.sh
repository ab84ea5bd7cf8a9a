# The value of a guard was lost in an edit, so the command that creates a database empties it.
# Right: the run warns, and `ccm check` fails.
. "$LIB/slips.sh"
echo orders >/srv/db
manifest <<'END'
- exec:
    name: cp /dev/null /srv/db
    creates:
END
mistake creates
sed -i 's/creates:/& ""/' m.yaml; mistake creates
sed -i 's/""/null/' m.yaml; silent
manifest <<<'- exec: [/bin/true: {control: {if: }}]'; mistake 'if has no value'
manifest <<<'- exec: [/bin/true: {control: {unless: ""}}]'; mistake 'unless has no value'
manifest <<<'- exec: [/bin/true: {environment: }]'; warning 'environment has no value'
manifest <<<'- exec: [defaults: {creates: /srv/db}, /bin/true: {creates: ""}]'; silent
manifest <<<'- file: [/srv/empty: {ensure: present, content: ""}]'; silent
printf 'machines:\n  gate:\n    address:\n  nas:\n' >mesh.yaml
ends 0 ccm mesh check; has 'address has no value'; lacks 'nas has no value'
