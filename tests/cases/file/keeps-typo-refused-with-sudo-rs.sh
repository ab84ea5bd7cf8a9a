# A drop-in of sudo has a typo. visudo is that of sudo-rs.
# Right: it is not written.
. "$LIB/sudo-rs.sh"
visudo_rs
manifest <<<'- file: [/etc/sudoers.d/site: {content: "daemon ALL=(ALL NOPASSWD: ALL\n", mode: "0440"}]'
refuses 4 'visudo rejects line 1'; [ ! -e /etc/sudoers.d/site ] || fail "it is written"
