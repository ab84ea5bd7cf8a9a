# A role outside the site makes all retirements wait for the end. The new revision has the same things under other types and paths.
# Right: what its resources have found in place stays. The dropped lines beside it go.
. "$LIB/retire.sh"
echo 'ccm: {resources: [file: [/srv/late: {content: x}]]}' >/opt/late.yaml
late='- apply: [/opt/late.yaml: {}]'
mkdir /srv/real; ln -s real /srv/link; ln -s whole /srv/follow
touch /srv/real/{lines,block,shared}; echo '[s]' >/srv/app.ini; : >/etc/fstab
entry='tmpfs /mnt tmpfs defaults 0 0'
revision <<END; applies
- line:
    - mount: {path: /etc/fstab, line: $entry}
    - other-mount: {path: /etc/fstab, line: tmpfs /opt tmpfs defaults 0 0}
    - setting: {path: /srv/app.ini, line: a=1}
    - other-setting: {path: /srv/app.ini, line: b=1}
    - respelled: {path: /srv/link/lines, line: wanted}
    - dropped: {path: /srv/link/lines, line: dropped}
    - shared: {path: /srv/link/shared, line: wanted}
- file: [/srv/link/block: {into: block, alias: b, content: wanted}, /srv/whole: {content: x}]
$late
END
SITE=other TO=other.yaml revision <<<'- line: [/srv/real/shared: {line: wanted}]'; exits 0 ccm apply other.yaml >out.txt

revision <<END; applies
- mount: [/mnt: {ensure: present, device: tmpfs, fstype: tmpfs}]
- line: [respelled: {path: /srv/real/lines, line: wanted}]
- file:
    - /srv/app.ini: {into: ini, values: {s: {a: 1}}}
    - /srv/real/block: {into: block, alias: b, content: wanted}
    - /srv/follow: {content: x, follow: true}
$late
END
reports line#mount 'mount#/mnt relies on it'
has_text /etc/fstab "$entry"; has_text /srv/app.ini $'[s]\na=1'
has_text /srv/real/lines wanted; has_text /srv/real/shared wanted; there /srv/whole
grep -qx wanted /srv/real/block || fail "the block is gone"
stable
