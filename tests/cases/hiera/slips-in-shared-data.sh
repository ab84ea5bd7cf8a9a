# A file of shared data is missing or damaged, or a key does not arrive where its author expects it.
# Right: bad files end the run before any change, and keys without effect stop it too.
. "$LIB/levels.sh"; . "$LIB/shared-data.sh"
site 'size: 2'; is stop 'size does not reach the role'
site 'size: 2' 'data: {size: "{{ Data.size }}"}'; is silent ''
site 'note: unused'; is silent ''
site 'domian: nas.org'; is stop 'did you mean domain?'
site 'smtp: {prot: 1}'; is stop 'did you mean port?'
site
echo 'data: {nest: [c]}' >data/group.yaml; is stop 'did you mean nets?'
echo 'data: {size: 100}' >data/group.yaml; is error 'as given by shared_data'
echo 'data: {relay: "{{ Data.domian }}"}' >data/group.yaml; ends 1 ccm check m.yaml
echo "data: {relay: \"mail.{{ lookup('data.zone') }}\"}" >data/group.yaml; is plain 'data.zone does not exist'
echo 'data: {domain: b.org, relay: "mail.{{ Data.domain }}"}' >data/group.yaml; is stop 'does not see the domain of its own file'
echo 'data: {zone: a, relay: "mail.{{ Data.zone }}"}' >data/group.yaml; is silent ''; wrote 'mail.a a,b 587 false 1'
printf '\xef\xbb\xbf---\r\ndata:\r\n  # size: 2\r\n' >data/group.yaml; is silent ''

rm /srv/out
while IFS='|' read -r content message; do
    printf '%b\n' "$content" >data/group.yaml
    refuses 1 "$message"; ends 1 ccm check m.yaml
done <<'END'
|has no data
size: 2|has no data
data: [size]|has no data
data: {size: 2|group.yaml:
data: {relay: \xe4}|is not UTF-8
age-encryption.org/v1|is encrypted
data: {relay: "ENC[AES256_GCM,data:x]"}|is encrypted
\0GITCRYPT\0|git-crypt
data: {relay: "mail.{{ Data.zone }}"}|finds nothing
data: {zone: "in.{{ Data.relay }}", relay: "mail.{{ Data.zone }}"}|in turn
data: {relay: "{{ file('/etc/passwd') }}"}|data cannot use file()
data:\n  # @require\n  zone:|"zone" is required
END
rm data/group.yaml; refuses 1 data/group.yaml
sed -i 's|shared_data: .*|shared_data: data/all.yaml|' m.yaml; refuses 1 'must be a list'
[ ! -e /srv/out ] || fail "a refused run has written the file"
