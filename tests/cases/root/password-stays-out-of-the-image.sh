# Commands get private passwords while an image is built, and refreshes stay due: one fails, one waits for the first boot, and a role is skipped.
# Right: neither a password nor the builder's path is in the image, and the next run does the refresh that has failed.
need busybox
busybox_system disk
(umask 077 && echo 'data: {password: plain-word-1, other: plain-word-2}' >secret.yaml)
manifest late.yaml <<<'- file: [/etc/late: {ensure: present}]'
manifest <<'EOF'
- user: [pi: {}]
- exec:
    - defaults: {provider: shell, refreshonly: true, subscribe: ["user#pi"]}
    - echo pi:{{ Data.password }} | sha256sum >>/etc/hash: {}
    - KEY={{ Data.other }} rm /etc/ready: {}
    - ": 'https://example.org/?token=plain-word-3'": {control: {unless: "lookup('facts.offline', false)"}}
- apply: [late.yaml: {control: {unless: "lookup('facts.offline', false)"}}]
EOF
is_clean() { found=$(grep -rlE "plain-word|$PWD" disk/var); [ -z "$found" ] || fail "$found: $(cat disk/var/lib/ccm/pending/*)"; }
ends 4 ccm apply --root disk --hiera secret.yaml m.yaml
is_clean
touch disk/etc/ready
applies --root disk --hiera secret.yaml m.yaml
[ ! -e disk/etc/ready ] || fail "the refresh is lost"
stable --root disk --hiera secret.yaml m.yaml
[ "$(wc -l <disk/etc/hash)" = 1 ] || fail "a refresh was repeated"
is_clean
