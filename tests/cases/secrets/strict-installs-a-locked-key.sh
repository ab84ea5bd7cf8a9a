# A site is applied from a fresh clone, in which a file is still locked by git-crypt, or is a pointer of Git LFS.
# Right: the check only warns, and a run is refused before any change, with or without `strict`.
# Tier: slow
. "$LIB/locked.sh"
mkdir -p tree/sub /srv/app/sub; echo a >tree/a; echo '[[ file("tree/sub/key") ]]' >key.jet
for kind in 'locked git-crypt' 'pointer Git LFS'; do
    ${kind%% *} tree/sub/key; name=${kind#* }
    while read -r resource; do
        echo working >/srv/app/sub/key; rm -f /srv/first; strict_site "$resource"
        ends 0 ccm check m.yaml; has "$name"
        refuses 1 "$name"; refuses 1 "$name" --noop m.yaml
        has_text /srv/app/sub/key working; [ ! -e /srv/first ] || fail "the run has begun"
        sed -i '$d' m.yaml
        refuses 1 "$name"; has_text /srv/app/sub/key working; [ ! -e /srv/first ] || fail "the plain run has begun"
    done <<END
file: [/srv/app/sub/key: {ensure: present, source: tree/sub/key}]
file: [/srv/app/sub/key: {ensure: present, source: tree/sub/key, checksum: "$(echo new | sha256sum | cut -c-64)"}]
file: [/srv/app: {ensure: directory, source: tree, recurse: true}]
scaffold: [/srv/app: {ensure: present, source: tree}]
file: [/srv/app/sub/key: {ensure: present, content: "{{ file('tree/sub/key') }}"}]
file: [/srv/app/sub/key: {ensure: present, content: "key {{ jet('key.jet') }}"}]
file: [/srv/app/sub/key: {ensure: present, content: "{{ template('tree/sub/key') }}"}]
file: [/srv/app/sub/key: {ensure: present, into: block, replace: false, content: "{{ readFile('tree/sub/key') }}"}]
exec: [show: {command: /bin/true, environment: ["KEY={{ file('tree/sub/key') }}"]}]
END
done

# A private manifest does not hide the reason.
strict_site "file: [/srv/key: {ensure: present, content: \"{{ file('tree/sub/key') }}\"}]"; chmod 600 m.yaml; refuses 1 'Git LFS'
# The run may build a file that has an absolute path, so that is judged at its turn.
strict_site "file: [/srv/key: {ensure: present, source: $PWD/tree/sub/key}]"; refuses 4 'Git LFS'
[ ! -e /srv/key ] || fail "the pointer is written"
