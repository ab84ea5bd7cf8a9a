# A role creates root's key once, and `control` skips it from then on. The tree around the key belongs to a daemon.
# Right: the key stays root's.
manifest setup.yaml <<<'- file: [/srv/app/key: {ensure: present, content: x, replace: false, owner: root, mode: "0600"}]'
manifest <<'END'
- file: [/srv/app: {ensure: directory, recurse: true, owner: daemon}]
- apply: [setup.yaml: {control: {unless: "fileExists('/srv/app/key')"}}]
END
applies; stable; [ "$(stat -c %U /srv/app/key)" = root ] || fail "the daemon owns the key"
