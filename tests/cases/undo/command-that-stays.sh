# An installer without `undo` writes its own files and those of the login. It ends, or the run is killed.
# Right: the undo takes back only what a login needs, and names it.
need systemctl
mkdir -p /etc/{ssh,sudoers.d,systemd/system/multi-user.target.wants}; echo old >/etc/sudoers.d/ops; echo old >/etc/ssh/sshd_config
cat >install <<'END'
mkdir /etc/app; echo key | tee /etc/app/key /etc/ssh/backup_key /etc/nologin
rm -r /etc/sudoers.d; chmod 700 /etc/ssh; chage -E 1 root
ln -s /dev/null /etc/systemd/system/networking.service; ln -s ../wall.service /etc/systemd/system/multi-user.target.wants/
END
touch /etc/.pwd.lock
state() { find /etc -printf '%p %m\n' | sort; cat /etc/shadow; }
state >before
is_right() { rm -r /etc/app/key /etc/app /etc/ssh/backup_key && state | diff before - || fail "$1"; }
manifest <<<'- exec: [sh /case/install: {}]'
applies --confirm-within 10m --allow-irreversible m.yaml
ends 4 ccm undo; grep -q 'as before: .*/etc/nologin' out.txt || fail "not named: $(cat out.txt)"
is_right 'after its end'
echo 'kill -KILL $PPID; sleep 9999' >>install
ends 137 ccm apply --confirm-within 10m --allow-irreversible m.yaml
within 30 test -e /var/lib/ccm/journal/2.undone && flock /var/lib/ccm/journal true
is_right 'after a kill'
