# sshd has no host key yet, so `sshd -t` fails before and after the run. A right drop-in is written.
# Right: the run succeeds.
. "$LIB/local-sshd.sh"
sshd_files; rm /etc/ssh/box
manifest <<<'- file: [/etc/ssh/sshd_config.d/motd.conf: {content: "PrintMotd no\n"}]'
applies; has_text /etc/ssh/sshd_config.d/motd.conf 'PrintMotd no'
