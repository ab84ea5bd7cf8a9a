# The user applies a site to a diskless Alpine over ssh, and calls `lbu commit` afterwards if the run has succeeded.
# Right: the run succeeds.
. "$LIB/alpine.sh"
. "$LIB/local-sshd.sh"
server yes; diskless
manifest <<<'- file: [/etc/motd: {content: new}]'
applies --host box m.yaml; grep -qx new /etc/motd || fail "no change"
