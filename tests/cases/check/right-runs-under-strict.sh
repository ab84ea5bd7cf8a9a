# Right strict manifests: a role that the run writes, a vault with its checksum, and lists in messages, `each` and JSON.
# Right: they run. With their names allowed, a printed list keeps its bytes, and a vault is copied.
printf '$ANSIBLE_VAULT;1.1;AES256\n6162\n' >vault
cat >role.yaml <<<'ccm: {resources: [exec: [touch /srv/done: {refreshonly: true, subscribe: [file#/srv/vault]}]]}'
cat >m.yaml <<END
data: {names: [a, b], ports: [80], none: []}
ccm:
  strict: true
  pre_message: "for {{ Data.names }}"
  resources:
    - file:
        - /srv/vault: {ensure: present, source: vault, checksum: $(sha256sum <vault | cut -c1-64)}
        - /srv/role.yaml: {ensure: present, source: role.yaml}
        - "/srv/{{ Item }}": {each: "{{ Data.names }}", ensure: present, content: "ports = {{ Data.ports }} {{ Data.none }}"}
    - apply: [/srv/role.yaml: {}]
END
applies --noop m.yaml; applies; has_text /srv/b 'ports = [80] []'; [ -e /srv/done ] || fail "the role has not run"
cat >m.yaml <<<'{data: {names: [a, b]}, ccm: {allow_warnings: [printed-list, placeholder-file], resources: [file: [/srv/a: {ensure: present, content: "x {{ Data.names }}"}, /srv/v: {ensure: present, source: vault}]]}}'
applies; has_text /srv/a 'x [a b]'; has_text /srv/v "$(cat vault)"
