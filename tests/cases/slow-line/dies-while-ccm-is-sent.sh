# The line dies while `--host` sends ccm.
# Right: the call fails in the time that the manual states, and changes nothing. The next call works.
# Tier: system
. "$LIB/ssh.sh"
. "$LIB/slow-line.sh"
target pi 2201; manifest <<<'- file: [/srv/app: {ensure: present, content: new}]'
slow 64; dies_after 100000 330 refuses 1 'no answer for' --host pi m.yaml
slow 100000
never 30 on pi test -e /srv/app || fail "the run has begun after its error"
applies --host pi m.yaml; has_text <(on pi cat /srv/app) new
