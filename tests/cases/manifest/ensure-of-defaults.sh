# One entry has no `ensure`, and another has an `ensure:` without a value.
# Right: the first takes that of `defaults`, and the second is refused.
touch /srv/a
manifest <<<'- file: [defaults: {ensure: absent}, /srv/a: {content: a}]'; applies
manifest <<<'- file: [/srv/a: {ensure: , content: a}]'; refuses 1 ensure
[ ! -e /srv/a ] || fail "the file exists"
