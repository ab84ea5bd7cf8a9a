# Root's only key gets `from=` or other spaces, or is replaced by one with `command=` or ECDSA. This Dropbear lacks that type, as OpenWrt's does: the case renames it in
# the program. The site has no `retire`.
# Right: the resource fails, and root still logs in. It succeeds if the run also brings sshd.
. "$LIB/dropbear.sh"
need dropbear; sed -i 's/ecdsa-sha2-/ecdsa-none-/g' "$(command -v dropbear)"; small_server
old=$(public_key old); ssh-keygen -q -t ecdsa -N '' -f new
manifest <<<"- user: [root: {authorized_keys: ['$old']}]"; applies; lets_in root old
manifest <<<"- user: [root: {authorized_keys: ['from=\"127.0.0.1\" $old']}]"; refuses 4 Dropbear; lets_in root old
manifest <<<"- user: [root: {only_keys: true, authorized_keys: ['$(cat new.pub)']}]"; refuses 4 Dropbear; lets_in root old
manifest <<<"- user: [root: {authorized_keys: ['$old', '$(cat new.pub)']}]"; applies; reports Dropbear ecdsa
lets_in root old; keeps_out root new
for key in "${old/ /  }" "${old% *}"$'\tname' "command=\"true\" $(public_key backup)"; do
    manifest <<<"- user: [root: {only_keys: true, authorized_keys: ['$key']}]"; refuses 4 'last way in'; lets_in root old
done
manifest <<END; applies
- user: [root: {only_keys: true, authorized_keys: ['from="127.0.0.1" $old']}]
- file: [/usr/sbin/sshd: {source: /usr/bin/true, mode: "0755"}]
END
