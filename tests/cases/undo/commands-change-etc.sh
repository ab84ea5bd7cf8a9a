# The commands of a trial change files below /etc in every way. They succeed, fail, time out or are a refresh, or the run is killed.
# Right: /etc is as before after the undo, the journal has only what has changed, and no copy stays in /run.
# Tier: slow
need systemctl
mkdir -p /etc/app/{gone/deep,moved,to-link,to-file} /srv/other && touch /etc/.pwd.lock
echo old | tee /etc/app/{edited,same-size,removed,renamed,mode,to-directory,gone/deep/a,moved/a,to-link/a,to-file/a} >/srv/other/b
echo untouched-secret >/etc/app/touched
ln -s edited /etc/app/link; mkfifo /etc/app/fifo; chmod 750 /etc/app/gone; groupadd team
cat >edit <<'END'
cd /etc/app
sed -i s/old/new/ edited; touch -r same-size touched; echo new >same-size; touch -r touched same-size
rm -rf removed gone fifo to-* there; mv renamed new-name; mv moved there; chmod 600 mode; chown daemon mode
mkdir -p to-directory/a new/deep; echo new | tee to-file new/deep/a "backup.$$"; ln -s /srv/other to-link; ln -sfn mode link
useradd ann; chage -E 1 root; groupmod -n crew team; chmod 666 /etc/passwd
END
state() { { find /etc /srv -printf '%p %y %m %U %G %l\n'; find /etc /srv -type f -exec cksum {} +; } | sort; }
state >before
is_back() {
    state | diff before - >diff.txt || fail "$1: $(cat diff.txt)"
    [ ! -e /run/ccm-trial-etc ] || fail "$1: the copy stays"
    ends 0 ccm history && ! grep 'in part' out.txt || fail "$1: undone in part"
}
with() { manifest <<<"- file: {name: /srv/a, ensure: present, content: a}
- exec: {name: edit, provider: shell, command: 'sh /case/edit; $1', $2}"; }

with true 'undo: userdel ann'; applies --confirm-within 10m m.yaml
! grep -r untouched-secret /var/lib/ccm /run || fail "a file that has not changed is stored"
ends 0 ccm undo; is_back success
with true 'refreshonly: true, subscribe: ["file#/srv/a"]'; applies --confirm-within 10m m.yaml
ends 0 ccm confirm; ends 0 ccm undo; is_back refresh
with false 'undo: "true"'; refuses 4 'is undone' --confirm-within 10m m.yaml; is_back failure
with 'sleep 9999' 'undo: "true", timeout: 1s'; refuses 4 'is undone' --confirm-within 10m m.yaml; is_back timeout
with 'stat -c %a /run/ccm-trial-etc >/case/mode; kill -KILL $PPID; sleep 9999' 'undo: "true"'
ends 137 ccm apply --confirm-within 10m m.yaml
within 30 test -e /var/lib/ccm/journal/5.undone && flock /var/lib/ccm/journal true; is_back kill
[ "$(cat mode)" = 600 ] || fail "others can read the copy"
