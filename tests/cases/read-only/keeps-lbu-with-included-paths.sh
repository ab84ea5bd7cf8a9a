# On a diskless Alpine, the site's last resource tells lbu about a new home and an init script. Other changes are in /etc or /run.
# Right: no warning. lbu also saves a symlink in /etc/init.d by itself.
. "$LIB/alpine.sh"
. "$LIB/local-sshd.sh"
. "$LIB/slips.sh"
new_key ann; diskless
with_commit <<END
- user: [ann: {authorized_keys: ["$(cat ann.pub)"]}]
- link: [/etc/init.d/app.two: {target: app}]
- file:
    - /etc/init.d/app: {content: "#!/sbin/openrc-run\n", mode: "0755"}
    - /etc/motd: {content: new}
    - /run/flag: {content: new}
    - /etc/apk/protected_paths.d/site.list: {content: "+home\n+etc/init.d/app\n"}
END
grep -qx home/ann/.ssh/authorized_keys /run/saved || fail "the key is not saved"
unwarned
