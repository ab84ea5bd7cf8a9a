# A manifest allows every name. It removes the last key of an account, sets a password that stays locked, and sets a way to log in that sshd ignores.
# Right: each warning or error of a lock-out still appears, without a name.
. "$LIB/slips.sh"
need ssh-keygen
mkdir site
site() { manifest site/manifest.yaml; echo "  allow_warnings: [$(paste -sd, /checkout/tests/compat/warnings.txt)]" >>site/manifest.yaml; }
unnamed() { exits 1 grep 'level=WARN.* \[[a-z-]*\]"' out.txt || fail "a named warning is shown"; }
quietly ssh-keygen -t ed25519 -N '' -f key
site <<<"- user: [defaults: {authorized_keys: ['$(cat key.pub)']}, ann: {}, bea: {}]"; applies site; unwarned
site <<<'- user: [ann: {only_keys: true}]'; applies site; warned 'removes the last key'; unnamed
quietly usermod -p '!$6$old$old' ann
site <<<'- user: [ann: {password: "$6$salt$hush"}]'; applies site; warned 'the new password does not work'; unnamed
install -D /dev/stdin /etc/ssh/sshd_config <<<'Include /etc/ssh/sshd_config.d/*.conf'
install -D /dev/stdin /etc/ssh/sshd_config.d/10-old.conf <<<$'PubkeyAuthentication no\nMaxAuthTries 9\nPermitRootLogin forced-commands-only'
for own in 'file: [/etc/ssh/sshd_config.d/90.conf: {content: "@"}]' 'line: [/etc/ssh/sshd_config: {line: "@"}]'; do
    site <<<"- ${own/@/MaxAuthTries 3}"; applies site; unwarned
    for keyword in PubkeyAuthentication PermitRootLogin; do
        site <<<"- ${own/@/$keyword yes}"; ends 4 ccm apply site; grep -q 'sshd ignores' out.txt || fail 'sshd is not named'; lacks sshd-first-value
    done
done
