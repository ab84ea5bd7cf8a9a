# A generator fails, and leaves a manifest without resources. Another manifest has the unknown key `retires`.
# Right: both are refused before any change.
printf 'ccm:\n  resources: []\n' >m.yaml; refuses 1 'must contain resources'
manifest <<<'- file: [/srv/a: {content: x}]'; echo '  retires: {site: lora}' >>m.yaml
refuses 1 'unknown key retires'; [ ! -e /srv/a ] || fail "the file is written"
