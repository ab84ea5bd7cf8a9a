# An image was unpacked into a private folder of a user, so that its / is closed.
# Right: `file` corrects the owner and the mode of /, and an undo restores them. It never closes / or gives it away.
mkdir -p disk/{etc,run} && echo 'root:x:0:0::/root:/bin/sh' >disk/etc/passwd && echo 'root:x:0:' >disk/etc/group
chown 4711:4711 disk && chmod 700 disk
manifest <<<"- file: [/: {$FOLDER}]"
applies --root disk m.yaml
[ "$(stat -c '%u:%g %a' disk)" = '0:0 755' ] || fail "/ has $(stat -c '%u:%g %a' disk)"
stable --root disk m.yaml
chmod 700 disk
applies --root disk --undo-on-failure m.yaml
has_modes 755 disk
ends 0 ccm undo --root disk
has_modes 700 disk

chmod 755 disk; mkdir overlay; touch overlay/file
for resource in "\"/{{ lookup('data.app', '') }}\": {ensure: directory, mode: '0700'}" '/: {ensure: directory, mode: "1777"}' \
    '/: {ensure: directory, source: overlay, recurse: true, mode: "0640"}' '/: {ensure: directory, source: overlay, recurse: true, owner: "4711"}'; do
    manifest <<<"- file: [$resource]"; refuses 4 '/ can only get' --root disk m.yaml
    has_text <(stat -c '%u:%g %a' disk) '0:0 755'
done
