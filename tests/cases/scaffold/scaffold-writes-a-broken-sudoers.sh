# A scaffold, or a copy with `recurse`, brings a file with a syntax error for sudo or sshd.
# Right: it fails as a `file` would, and writes nothing, also if the directory is new. The repaired files are written.
need visudo sshd ssh-keygen
mkdir -p /run/sshd sudo ssh/sshd_config.d; quietly ssh-keygen -t ed25519 -N '' -f /etc/ssh/box
printf '%s\n' 'Include /etc/ssh/sshd_config.d/*.conf' 'HostKey /etc/ssh/box' >/etc/ssh/sshd_config
echo 'adam ALL=(ALL) ALL' >sudo/adam
for resource in 'scaffold: [%s: {source: %s}]' 'file: [%s: {ensure: directory, recurse: true, source: %s}]'; do
    rm -rf /etc/sudoers.d/* /etc/ssh/sshd_config.d
    echo 'ann ALL=(ALL NOPASSWD: ALL' >sudo/ann; echo 'PasswordAuthentication maybe' >ssh/sshd_config.d/site.conf
    printf -- "- $resource\n" /etc/sudoers.d sudo /etc/ssh ssh | manifest
    refuses 4 'visudo rejects line 1'; grep -q 'sshd rejects line 1' out.txt || fail "sshd is not asked: $(cat out.txt)"
    grep -qF 'with an earlier `file`' out.txt || fail "the hint names a property that the resource lacks"
    has_text <(ls -A /etc/sudoers.d) ''; [ ! -e /etc/ssh/sshd_config.d ] || fail "sshd has new files"
    sed -i 's/ NOPASSWD/) NOPASSWD/' sudo/ann; sed -i s/maybe/no/ ssh/sshd_config.d/site.conf
    applies; stable; quietly visudo -c -f /etc/sudoers.d/ann
    sshd -T | grep -qix 'PasswordAuthentication no' || fail "sshd lacks the setting"
done
# The result of `post` is checked, and not the template.
echo 'bob ALL=(ALL ALL' >sudo/bob
manifest <<<'- scaffold: [/etc/sudoers.d: {source: sudo, post: [bob: "sed -i s/(ALL/(ALL)/"]}]'
applies; has_text /etc/sudoers.d/bob 'bob ALL=(ALL) ALL'
# sshd rejects this setting only beside the rest of its files.
echo 'AuthorizedKeysCommand /bin/true' >ssh/sshd_config.d/site.conf
manifest <<<'- scaffold: [/etc/ssh: {source: ssh}]'
refuses 4 'sshd rejects'; quietly sshd -t
