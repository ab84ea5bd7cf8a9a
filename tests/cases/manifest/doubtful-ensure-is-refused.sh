# One `file` has only a mode, so it may be a directory. The `ensure` of another is an expression that gives nothing.
# Right: both are refused.
manifest <<<'- file: [/srv/www: {mode: "0755"}]'; refuses 1 ensure
manifest <<<'- file: [/srv/www: {ensure: "{{ Data.state }}", content: a}]'
echo 'data: {state: ""}' >>m.yaml; refuses 1 ensure
[ ! -e /srv/www ] || fail "created"
