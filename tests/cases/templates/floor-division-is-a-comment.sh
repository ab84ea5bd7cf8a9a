# A value from Ansible halves the memory with `//`.
# Right: the run stops, and does not write the whole number.
manifest <<<'- file: [/srv/out: {content: "cache={{ Data.megabytes // 2 }}"}]'; echo 'data: {megabytes: 512}' >>m.yaml
ends 1 ccm apply m.yaml; says jinja-text; [ ! -e /srv/out ] || fail "the file is written"
