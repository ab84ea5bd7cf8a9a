# A directory that exists gets another owner, with all that is in it. Links, a mount and other resources lead elsewhere.
# Right: the tree changes, its modes stay, nothing outside of it changes, and an undo brings each owner back.
# Tier: slow
need mount
mkdir -p /srv/app/{deep,disk,own/below} /srv/elsewhere "/srv/app/$(printf 'd/%.0s' {1..1200})"
echo x >/srv/app/deep/file; chmod 640 /srv/app/deep/file; chown daemon:daemon /srv/app/deep/file
echo secret >/srv/outside; ln -s /srv/outside /srv/app/link; ln -s /srv/elsewhere /srv/app/folder; ln /srv/outside /srv/app/hard
touch /srv/elsewhere/file /srv/app/{one,key,own/below/file} /srv/app/$'\xff'; ln /srv/app/one /srv/app/deep/two; mkfifo /srv/app/pipe
echo a | tee /srv/app/setuid >/srv/app/edited; chmod 4755 /srv/app/{setuid,edited}; chmod 2775 /srv/app/own/below
mount -t tmpfs none /srv/app/disk; touch /srv/app/disk/file
owners() { find /srv/app -printf '%u %g %m %f\n' | sort; }
has() { local wanted=$1 path; shift; for path; do [ "$(stat -c %U "$path")" = "$wanted" ] || fail "$path is of $(stat -c %U "$path")"; done; }
manifest <<'END'
- file:
    - /srv/app: {ensure: directory, recurse: true, owner: nobody, mode: "0750"}
    - /srv/app/key: {ensure: present, owner: root}
    - /srv/app/own: {ensure: directory, recurse: true, owner: daemon}
END
before=$(owners)
applies m.yaml --noop --diff
grep -q '^change [0-9]* more' out.txt || fail "the diff is not cut short"
[ "$(owners)" = "$before" ] || fail "the dry run has changed an owner"

applies m.yaml --undoable
for text in 'hard link outside' 'clears setuid' 'mount points'; do grep -q "$text" out.txt || fail "no warning with: $text"; done
has nobody /srv/app /srv/app/{deep/file,link,one,pipe,d/d/d} /srv/app/$'\xff'
has root /srv/outside /srv/elsewhere{,/file} /srv/app/{key,disk,disk/file}
has daemon /srv/app/own/below/file
[ -z "$(find /srv/app/d ! -user nobody)" ] || fail "a deep directory has its old owner"
modes=$(stat -c %a /srv/app /srv/app/{deep,deep/file,setuid,own/below} | xargs)
[ "$modes" = '750 755 640 755 2775' ] || fail "the modes are $modes"
stable

echo b >/srv/app/edited
ends 0 ccm undo
[ "$(stat -c '%U %a' /srv/app/edited)" = 'root 755' ] || fail "an edited program is: $(stat -c '%U %a' /srv/app/edited)"
chmod 4755 /srv/app/edited
[ "$(owners)" = "$before" ] || fail "after the undo: $(diff <(echo "$before") <(owners))"

manifest <<'END'
- user: [newcomer: {}]
- file: [/srv/app/deep: {ensure: directory, recurse: true, owner: newcomer}]
END
applies m.yaml --noop
grep -q 'once user#newcomer is created' out.txt || fail "the dry run does not wait for the user"
manifest <<<'- file: [/srv/app/folder: {ensure: directory, recurse: true, owner: nobody}]'
refuses 4 'follow: true'
manifest <<<'- file: [/srv/app: {ensure: directory, recurse: true, owner: nobody, purge: true}]'
refuses 1 '`purge` needs a `source`'
