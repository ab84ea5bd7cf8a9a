# An archive is unpacked beside other files, and into /usr/games, which has no others. Then it gets another owner, twice.
# Right: its files follow. Other files, shared directories and the targets of links stay.
mkdir -p app/{bin,data} /srv/opt/bin bin /usr/games/bin; echo x | tee app/bin/app app/conf bin/tool >/dev/null; ln -s /bin/sh app/bin/shell; tar cf a.tar app bin
touch /srv/opt/{other,bin/other}
site() { manifest <<END
- archive:
    - defaults: {url: $PWD/a.tar, owner: $1, group: $1}
    - /srv/a.tar: {extract_parent: /srv/opt}
    - /srv/b.tar: {extract_parent: /usr/games}
END
}
site root; applies; chown games /srv/opt/app/conf
for owner in daemon bin; do
    site $owner; applies --undoable m.yaml; stable
    for path in /srv/a.tar /srv/opt/app{,/data,/bin/app,/bin/shell} /srv/opt/bin/tool /usr/games/bin/tool; do has_owner $path $owner; done
    for path in /srv/opt{,/other,/bin,/bin/other} /usr/games{,/bin} "$(realpath /bin/sh)"; do has_owner $path root; done
    has_owner /srv/opt/app/conf games; [ "$(stat -c %G /srv/opt/app/bin/app)" = $owner ] || fail "the group stays"
done
ends 0 ccm undo; has_owner /srv/opt/app/bin/app daemon
