# The user misspells a keyword of sshd, and has no `validate`. sshd would not start again.
# Right: the resource fails, and sshd still accepts its files.
. "$LIB/local-sshd.sh"
sshd_files
manifest <<<'- file: [/etc/ssh/sshd_config.d/10-site.conf: {content: "PasswordAuthentification no\n"}]'
refuses 4 PasswordAuthentification
/usr/sbin/sshd -t || fail "sshd refuses its files"
