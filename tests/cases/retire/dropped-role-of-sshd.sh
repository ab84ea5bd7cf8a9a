# A drop-in of sshd that admits a support key leaves the site, together with the service that follows it.
# Right: the running sshd is refreshed, but only if it accepts its files. Until then, each run fails.
# Tier: slow
. "$LIB/retire.sh"
. "$LIB/admins.sh"
sshd_service; no_penalties >>/etc/ssh/sshd_config; public_key support >/etc/ssh/support
conf=/etc/ssh/sshd_config.d/10.conf
role() {
    revision <<END
- file: [$conf: {content: "AuthorizedKeysFile .ssh/authorized_keys /etc/ssh/support\\n"}]
- service: [sshd: {provider: sysv, subscribe: ["file#$conf"]}]
END
    applies; revision <<<"$(files a)"
}
is_open() { [ "$(ssh -F /dev/null -o BatchMode=yes -o StrictHostKeyChecking=no -i support -o IdentitiesOnly=yes -p 2222 root@127.0.0.1 echo in 2>/dev/null)" = in ]; }
is_closed() { logs_in || fail "root cannot log in"; if is_open; then fail "the support key still logs in"; fi; }

role; applies --noop m.yaml; reports service#sshd restart; is_open || fail "the dry run has refreshed sshd"
applies; gone $conf; is_closed; stable
grep -q sshd /var/lib/ccm/sites && fail "the record still has sshd"

# An undo brings the file back, and sshd reads it.
role; applies --undo-on-failure m.yaml; is_closed
ends 0 ccm undo; there $conf; is_open || fail "the undo has not refreshed sshd"

echo 'Typo yes' >/etc/ssh/sshd_config.d/20.conf
refuses 4 Typo; refuses 4 Typo; logs_in || fail "sshd has ended"
rm /etc/ssh/sshd_config.d/20.conf; applies; is_closed; stable
