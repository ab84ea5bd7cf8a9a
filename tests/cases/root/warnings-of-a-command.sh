# A command of a repair warns that the disk will not boot, and exits 0.
# Right: the user sees each such line once, without secrets, control characters or the rest of the output. On a running machine, it stays quiet.
. "$LIB/disk.sh"
. "$LIB/strict.sh"
disk
program disk/sbin/update-initramfs <<'END'
printf '%s\n' "cryptsetup: WARNING: target 'disk' not " '    found in /etc/crypttab' >&2
echo "cryptsetup: WARNING: target 'disk' not found in /etc/crypttab"
echo 'Found a kernel' >&2
printf 'grub-probe: error: \033[2Jno device \n    Found a kernel\n'
echo "Warning: neither $API_TOKEN nor $(cat /etc/key 2>/dev/null) is used" >&2
seq 30000
touch /boot/initrd.img
END
echo 'data: {key: hush-from-a-file}' | install -m 600 /dev/stdin secrets.yaml
strict <<'END'
- file: [/etc/key: {content: "{{ Data.key }}"}]
- exec: [/sbin/update-initramfs: {environment: [API_TOKEN=tr0ub4dor-horse], onlyif: "echo Warning: a guard", creates: /boot/initrd.img}]
END
applies --root disk --hiera secrets.yaml m.yaml
[ -e disk/boot/initrd.img ] || fail "the command did not run"
warned "the command says: cryptsetup: WARNING: target 'disk' not found in /etc/crypttab"; warned 'no device'; warned 'neither REDACTED nor REDACTED'
[ "$(grep -c level=WARN out.txt)" = 3 ] || fail "not three warnings: $(grep level=WARN out.txt)"
for text in 'Found a kernel' tr0ub4dor hush-from $'\033'; do lacks "$text"; done
stable --root disk --hiera secrets.yaml m.yaml; unwarned

echo 'key = hush-from-a-copy' | install -m 600 /dev/stdin key
strict <<'END'
- file: [/etc/key: {source: key, mode: "0600"}]
- exec: [/sbin/update-initramfs: {refreshonly: true, subscribe: ["file#/etc/key"]}]
END
applies --root disk m.yaml; warned 'nor REDACTED'; lacks hush-from

repairs exec /sbin/update-initramfs --logoutput; unwarned
program disk/sbin/flood <<<'for n in $(seq 50); do echo "Error: $n"; done'
repairs exec /sbin/flood; warned 'Error: 20'; lacks 'Error: 21'; warned '30 more lines'

cp disk/sbin/update-initramfs /usr/local/bin/first-start; mkdir -p /boot
ends 0 ccm ensure exec first-start; unwarned; lacks crypttab
manifest <<<'- exec: [first-start: {}]'
applies --not-booted m.yaml; warned crypttab
allows '[program-output]'; applies --not-booted m.yaml; unwarned
