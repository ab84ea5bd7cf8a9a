# `HostKey` gets a path with a typo, while the machine's key is still there.
# Right: the run fails, the file is put back, and a new login works, also after a boot.
. "$LIB/local-sshd.sh"
sshd_service; main=/etc/ssh/sshd_config
manifest <<<"- line: [$main: {pattern: ^HostKey, line: HostKey /etc/ssh/ssh_host_ed25519.key}]"
refuses 4 "ccm has put back $main"; logs_in || fail "no login"; survives
