# Resources of all kinds create paths in the home of ann, and in that of bob before his account. A shared folder has setgid.
# Right: each user owns what names no other owner, new directories inherit setgid, and an undo takes it all back.
useradd -m ann; install -d -m 2775 -g daemon /srv/shared
mkdir -p tree/sub; echo a >tree/sub/file; tar cf a.tar tree; cp -a tree copy; ln -s sub/file copy/link
manifest role.yaml <<END
- file:
    - "{{ Data.home }}/.config/a/file": {content: x, parents: true}
    - "{{ Data.home }}/data/folder": {ensure: directory}
    - "{{ Data.home }}/copy": {ensure: directory, source: copy, recurse: true}
    - "{{ Data.home }}/data/of-root": {content: x, owner: root}
- link: ["{{ Data.home }}/bin/list": {target: /bin/ls, parents: true}]
- line: ["{{ Data.home }}/lines": {line: x, create: true}]
- scaffold: ["{{ Data.home }}/rendered": {source: tree}]
- archive: ["{{ Data.home }}/a.tar": {url: $PWD/a.tar, extract_parent: "{{ Data.home }}/app"}]
END
echo 'data: {home: }' >>role.yaml
manifest <<'END'
- apply: [role.yaml: {each: [/home/ann, /home/bob, /srv/shared], data: {home: "{{ Item }}"}}]
- user: [bob: {}]
END
before=$(find /home /srv -printf '%p %u %m\n' | sort)
applies --noop m.yaml; applies --undoable m.yaml
for user in ann bob; do
    other=$(find /home/$user ! -user $user -o ! -group $user); [ "$other" = /home/$user/data/of-root ] || fail "$user does not own: $other"
done
[ -e /home/bob/.profile ] || fail "bob has no skeleton"
has_owner /bin/ls root; [ -z "$(find /srv/shared ! -user root)" ] || fail "a user owns the shared folder"
has_modes '2755 2755 2755 2755 2755' /srv/shared/{.config/a,data/folder,copy/sub,bin,rendered/sub}
stable; ends 0 ccm undo
[ "$(find /home /srv -printf '%p %u %m\n' | sort)" = "$before" ] || fail "the undo leaves: $(find /home/bob /srv/shared | head -n 5)"
