# The scripts of packages warn, quote a secret, and exit 0: in a shared transaction, an upgrade, a repair of dpkg and a removal.
# Right: each warning goes to standard error once, without the secret. A strict run succeeds, and its events do not have the lines.
# Tier: slow
. "$LIB/apt.sh"
. "$LIB/disk.sh"
. "$LIB/strict.sh"
need debconf-set-selections jq
empty_apt
program unlock/DEBIAN/postinst <<'END'
echo "dropbear: WARNING: Invalid authorized_keys file, SSH login to initramfs won't work!" >&2
echo 'Warning: tr0ub4dor-horse is a weak password' >&2
echo 'Generating a key' >&2
END
program unlock/DEBIAN/postrm <<<'echo "update-grub: error: no kernel is left"'
printf 'Template: unlock/password\nType: password\nDescription: Password\n' >unlock/DEBIAN/templates
deb main unlock 1; deb main quiet 1; publish main
strict <<<'- package: [quiet, unlock: {answers: {unlock/password: tr0ub4dor-horse}}]'
ccm apply --format json m.yaml >out.json 2>out.txt || fail "apply exits $?: $(tail -1 out.txt)"
[ "$(jq -s 'map(select(.changed == true)) | length' out.json)" = 2 ] || fail "not two changes"
[ "$(grep -c 'apt says: dropbear: WARNING: Invalid authorized_keys' out.txt)" = 1 ] || fail "not one warning: $(cat out.txt)"
warned 'REDACTED is a weak password'
exits 1 grep -E 'tr0ub4dor|Generating a key' out.json out.txt && exits 1 grep Invalid out.json || fail "too much is shown"
stable; unwarned

deb main unlock 2; publish main
sed -i '/- package/a\    - package: ["*": {ensure: latest, refresh: 0s}]' m.yaml
applies; installed unlock 2 || fail "no upgrade"; warned 'Invalid authorized_keys'; lacks tr0ub4dor

# As after a power cut.
quietly dpkg --unpack /srv/main/unlock_2_all.deb; touch /var/lib/dpkg/updates/0000
deb main other 1; publish main
ends 0 ccm ensure package other; warned 'Invalid authorized_keys'

ends 0 ccm ensure package unlock absent; warned 'no kernel is left'
