# A role gets a secret, and has a due refresh. Meanwhile the record of a run with --root comes or goes.
# Right: the due refresh is done, and the one that was done is not repeated.
need busybox
(umask 077 && echo 'data: {password: plain-word}' >secret.yaml)
manifest image.yaml <<'EOF'
- file: [/srv/other: {ensure: present}]
- exec: [":": {provider: shell, refreshonly: true, subscribe: ["file#/srv/other"], control: {if: "fileExists('/srv/booted')"}}]
EOF
manifest role.yaml <<'EOF'
- file: [/srv/conf: {ensure: present}]
- exec:
    - defaults: {provider: shell, refreshonly: true, subscribe: ["file#/srv/conf"]}
    - echo early >>/srv/ran: {}
    - echo late >>/srv/ran: {control: {if: "fileExists('/srv/go')"}}
EOF
manifest <<<'- apply: [role.yaml: {data: {password: "{{ Data.password }}"}}]'
busybox_system disk; mkdir disk/srv; applies --root disk image.yaml
comes() { cp -a disk/srv disk/var /; }
goes() { touch /srv/booted; applies image.yaml; }
for event in comes goes; do
    rm -f /srv/{conf,go,ran}
    applies --hiera secret.yaml m.yaml
    $event; touch /srv/go
    applies --hiera secret.yaml m.yaml
    has_text <(xargs </srv/ran) 'early late'
done
has_text <(ls /var/lib/ccm/pending) ''
