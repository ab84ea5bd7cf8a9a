# Renames a machine, while /etc/hosts or the facts still have the old name.
# Right: the line 127.0.1.1 and later resources get the new name. Only the run that renames warns, and only if the old name stays in /etc/hosts or was read.
# Tier: slow
. "$LIB/slips.sh"
# site RESOURCE...: a manifest for a machine that Debian's installer has named.
site() {
    hostname debian; echo debian >/etc/hostname; printf '127.0.0.1\tlocalhost\n127.0.1.1\tdebian # not shed\n' >/etc/hosts
    printf -- '- %s\n' "$@" | manifest
}
rename='hostname: [shed: {}]' hosts="line: [/etc/hosts: {pattern: '^127\.0\.1\.1\s', line: 127.0.1.1 shed}]"
prints() { echo "file: [/srv/out: {ensure: present, content: \"{{ $1 }}\"}]"; }

site "$rename"; cp /etc/hosts before
applies --noop --diff m.yaml; lacks 'old name'; has +127.0.1.1; cmp -s before /etc/hosts || fail "the dry run has changed /etc/hosts"
applies --undoable m.yaml; lacks 'old name'; has_text /etc/hosts "$(sed s/debian/shed/ before)"; stable
ends 0 ccm undo; cmp -s before /etc/hosts || fail "the undo leaves the new name"
site "$rename" "$(prints Facts.host.info.fqdn)"; echo '127.0.1.1 debian.lan debian debian2' >/etc/hosts; echo '  strict: true' >>m.yaml
silent; has_text /etc/hosts '127.0.1.1 shed.lan shed debian2'; has_text /srv/out shed.lan; stable
site "$rename"; echo '192.0.2.7 debian' >/etc/hosts; warns 'only the old name'; has_text /etc/hosts '192.0.2.7 debian'
site "$rename" 'line: [/etc/hosts: {line: 192.0.2.5 nas}]'; warns 'only the old name'
site "$rename"; echo '127.0.1.1 shed.example.org Shed' >>/etc/hosts; silent
site "$rename"; hostname localhost; echo localhost >/etc/hostname; silent

manifest role.yaml <<<"- $hosts"
for later in "$hosts" 'apply: [role.yaml: {}]'; do
    site "$rename" "$later" "$(prints "Facts.host.info.os + lookup('facts.host.info.os')")"
    applies --noop m.yaml; lacks level=WARN; silent
    [ "$(hostname -f)" = shed ] || fail "the name does not resolve"
done

echo '[[ Facts.host.info.hostname ]]' >name.jet
for code in Facts.host.info.hostname Facts.host.info.fqdn "lookup('facts.host.info.hostname')" "jet('name.jet')"; do
    site "$rename" "$hosts" "$(prints "$code")"
    applies --noop m.yaml; lacks 'old name'; silent; has_text /srv/out shed; stable
    site "$(prints "$code")" "$rename" "$hosts"
    warns Facts.host.info.; has_text /srv/out debian; silent; has_text /srv/out shed
done
mkdir go; echo '{{ .facts.host.info.hostname }}' >go/name
site "$rename" "$hosts" 'scaffold: [/srv/go: {ensure: present, engine: go, source: go, data: {a: 1}}]'; silent; has_text /srv/go/name shed
manifest role.yaml <<<"- file: [/srv/out: {each: [a], content: '{{ Item }} {{ Facts.host.info.hostname }}'}]"
site "$rename" 'apply: [role.yaml: {}]'; silent; has_text /srv/out 'a shed'
manifest role.yaml <<<"- $rename"
site "$(prints Data.name)" 'apply: [role.yaml: {}]' "$hosts"; echo 'data: {name: "{{ Facts.host.info.hostname }}"}' >>m.yaml; warns host.info.hostname
site "$rename" "$hosts" "$(prints Facts.host.info.hostname)"; silent --fact host.info.hostname=shed m.yaml

mkdir -p /srv/image/etc; echo board >/srv/image/etc/hostname; echo '127.0.1.1 board' >/srv/image/etc/hosts; mkdir /srv/image/srv
site "$rename" "$(prints Facts.host.info.hostname)"; applies --root /srv/image m.yaml; lacks 'old name'
has_text /srv/image/etc/hosts '127.0.1.1 shed'; has_text /srv/image/srv/out shed; stable --root /srv/image m.yaml
