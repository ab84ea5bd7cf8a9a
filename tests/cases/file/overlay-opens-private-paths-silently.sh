# An overlay from a git checkout or a FAT stick has paths that are private on the machine.
# Right: they stay private until the copy gets a `mode`, and --diff shows each changed mode.
. "$LIB/slips.sh"
umask 022; mkdir -p {overlay,/srv/box}/{etc,root,many}; touch {overlay,/srv/box}/{etc/{key,tool,closed},many/{10..40}}
echo old >/srv/box/etc/shadow; echo new >overlay/etc/shadow
chmod 700 /srv/box/root; chmod 640 /srv/box/etc/shadow; chmod 600 /srv/box/etc/key overlay/etc/closed; chmod 755 overlay/{etc/tool,many/*}
manifest <<<'- file: [/srv/box: {ensure: directory, source: overlay, recurse: true}]'
for flag in --noop ''; do
    applies --diff $flag m.yaml
    for change in 'etc/closed from 0644 to 0600' 'many/40 from 0644 to 0755'; do
        has "change mode of /srv/box/$change"
    done
done
has_modes '640 600 700' /srv/box/{etc/{shadow,key},root}
silent
sed -i 's/recurse: true/&, mode: "0644"/' m.yaml; silent; has_modes '644 644 755' /srv/box/{etc/{shadow,key},root}
