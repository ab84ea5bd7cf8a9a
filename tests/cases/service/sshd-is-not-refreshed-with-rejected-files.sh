# sshd rejects a file that was written by hand, or names a host key that does not exist. Its service is due for a refresh.
# Right: each run exits 4, and the old server still lets the user in. After the repair, the pending refresh is done.
. "$LIB/local-sshd.sh"
sshd_service; old=$(cat /run/sshd.pid); main=/etc/ssh/sshd_config; cp $main right
manifest <<END
- file: [$main.d/10-site.conf: {content: MaxAuthTries 4}]
- service: [sshd: {provider: sysv, subscribe: ["file#$main.d/10-site.conf"]}]
END
for mistake in '$a AuthenticationMethods publickey,keyboard-interactive' 's/box$/misspelt/'; do
    sed "$mistake" right >$main
    for run in first second; do refuses 4 'the running sshd is left alone'; logs_in || fail "no login after the $run run"; done
done
cp right $main; applies; [ "$(cat /run/sshd.pid)" != "$old" ] || fail "no new server"; survives
