# A role subscribes to a misspelt wildcard, so its reload never runs.
# Right: the run warns, as it does if the role comes first, and `ccm check` fails.
. "$LIB/slips.sh"
manifest role.yaml <<'END'
- file: [/srv/sites/shop: {ensure: present, parents: true}]
- exec: [touch /srv/reloaded: {refreshonly: true, subscribe: ["file#/srv/sitse/*"]}]
END
manifest <<'END'
- file: [/srv/first: {ensure: present}]
- apply: [role.yaml: {}]
END
mistake /srv/sitse
sed -i 's/sitse/sites/' role.yaml; silent
# The caller's own wildcard after the role.
echo '    - exec: [touch /srv/later: {refreshonly: true, subscribe: ["file#/srv/sitse/*"]}]' >>m.yaml
mistake /srv/sitse
sed -i 's/sitse/sites/' m.yaml; silent
manifest role.yaml <<<'- file: ["/srv/sites/{{ Item }}": {ensure: present, each: []}]'; silent
