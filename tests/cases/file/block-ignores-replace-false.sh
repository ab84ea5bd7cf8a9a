# Blocks are seeded with `replace: false`, and one is then edited by hand. The token is given only for the first run.
# Right: the edit stays, a missing block is added, and the mode is still managed.
. "$LIB/slips.sh"
echo other >/srv/app.conf; echo other >/srv/real; ln -s real /srv/link; echo 'token {{ Data.token }}' >token.templ
echo 'data: {token: initial}' >first.yaml
manifest <<'END'
- file:
    - /srv/app.conf: {ensure: present, into: block, replace: false, mode: "0600", content: "{{ template('token.templ') }}"}
    - /srv/app.conf: {alias: second, ensure: present, into: block, replace: false, content: seed}
    - /srv/link: {ensure: present, into: block, follow: true, replace: false, content: "{{ template('token.templ') }}"}
END
applies --hiera first.yaml m.yaml; sed -i s/initial/mine/ /srv/{app.conf,real}; cp /srv/app.conf edited
stable --hiera first.yaml m.yaml
stable; lacks token
sed -i '/BEGIN ccm second/,$d' /srv/app.conf; chmod 644 /srv/app.conf; echo '  strict: true' >>m.yaml
applies; cmp edited /srv/app.conf || fail "the edit is overwritten, or the second block is missing"
has_modes 600 /srv/app.conf
grep -qx 'token mine' /srv/real || fail "the edit behind the symlink is overwritten"
sed -i '/END ccm second/d' /srv/app.conf; refuses 4 'left as it is'
