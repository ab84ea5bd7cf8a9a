# An image was unpacked into a private folder of a user, so that its / is closed.
# Right: `file` corrects the owner and the mode of /, and an undo restores them.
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
