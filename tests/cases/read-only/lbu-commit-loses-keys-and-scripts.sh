# On a diskless Alpine, the user adds an admin with a key and a service, and ends with `lbu commit`, as the manual says.
# lbu saves neither the new home nor the init script, so the next boot loses both.
# Right: the commit saves both, without a warning.
. "$LIB/alpine.sh"
. "$LIB/local-sshd.sh"
new_key ann; diskless
with_commit <<END
- user: [ann: {authorized_keys: ["$(cat ann.pub)"]}]
- file: [/etc/init.d/app: {content: "#!/sbin/openrc-run\n", mode: "0755"}]
END
for path in home/ann home/ann/.ssh/authorized_keys etc/init.d/app; do grep -qx $path /run/saved || fail "the next boot loses /$path"; done
! grep level=WARN out.txt || fail "a warning"
