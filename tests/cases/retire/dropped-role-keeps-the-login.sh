# A role brings a script, and a copy of PAM's file for sshd that calls it. The role is dropped.
# Right: PAM's file stays, so the script stays too, with a warning. Root can still log in, and the role's other file goes.
. "$LIB/overlay-revisions.sh"
. "$LIB/admins.sh"
server_without_logins; public_key key >~/.ssh/authorized_keys
{ cat /etc/pam.d/sshd; echo 'session required pam_exec.so /usr/local/bin/login-notice'; } >sshd.pam
revision <<END; applies
$rest
- file:
    - /usr/local/bin/login-notice: {mode: "0755", content: "#!/bin/sh\nexit 0\n"}
    - /etc/pam.d/sshd: {source: sshd.pam}
    - /etc/notice.txt: {content: x}
END
lets_in root key
revision <<<"$rest"; applies
lets_in root key
reports file#/usr/local/bin/login-notice stays; gone /etc/notice.txt; stable; there /usr/local/bin/login-notice
