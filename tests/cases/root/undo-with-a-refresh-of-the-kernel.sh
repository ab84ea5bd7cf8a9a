# A run on the live machine has loaded a firewall with a refresh. A rescue system takes it back with --root, where that command has no rights.
# Right: the disk is as before, and the refresh gives a warning. One that ran with --root and then fails is an error.
need busybox
busybox_system disk
echo old | tee disk/etc/rules >disk/etc/copy
cat >disk/bin/load <<'END'
#!/bin/sh
cp /etc/rules /etc/copy && $(cat /etc/loader)
END
chmod +x disk/bin/load
manifest <<'END'
- file: [/etc/rules: {ensure: present, content: "new\n"}]
- exec: [/bin/load: {refreshonly: true, subscribe: ["file#/etc/rules"]}]
END
mkdir -p disk/{proc,dev,run}; mount --bind /proc disk/proc; mount --bind /dev disk/dev
cp "$(command -v ccm)" m.yaml disk/
"$LIB/copy-libraries.sh" disk/ccm disk
echo 'ip link set lo mtu 9000' >disk/etc/loader
ends 0 chroot disk /ccm apply --undoable /m.yaml
ends 0 ccm undo --root disk
grep -q 'exec#/bin/load failed under --root' out.txt || fail "no warning: $(cat out.txt)"
grep -qx old disk/etc/copy || fail "the refresh has not run"

echo true >disk/etc/loader
applies --undoable --root disk m.yaml
echo false >disk/etc/loader
ends 4 ccm undo --root disk
