# The line dies while `--host` sends a site that fits into ssh's buffer, and returns after the error.
# Right: the call fails in the time that the manual states, and the run never begins. The next call works.
# Tier: system
. "$LIB/ssh.sh"
. "$LIB/downloads.sh"
. "$LIB/slow-line.sh"
target pi 2201; installed
noise app 200000; manifest <<<'- file: [/srv/app: {ensure: present, source: app}]'
slow 64; dies_after 150000 120 refuses 1 'no answer for' --host pi m.yaml
within 300 no_sites pi || fail "the site stays on the board"
on pi test ! -e /srv/app || fail "the run has begun after its error"
applies --host pi m.yaml; on pi cmp -s /srv/app - <app || fail "wrong file"
