# A key belongs on a volume that is not mounted. 20 other files come before it.
# Right: the key never reaches the card, whether it is skipped for its `require`, lacks its folder,
# is not selected, or comes after a failure that ends the run.
. "$LIB/ext4.sh"
card; mkdir /srv/vault; echo only-for-this-test >key
site() { rm -f /srv/f*; { echo '- exec: [/bin/false: {}]'; files 20 new; echo "- $1"; } | manifest; }
is_clean() { has_files 20 new; sync -f /srv; exits 1 grep -aq only-for-this-test card.img || fail "the key is on the card: $1"; }
site "file: [/srv/vault/key: {source: key, require: ['exec#/bin/false']}]"; ends 4 ccm apply m.yaml; is_clean require
site "file: [/srv/vault/keys/key: {source: key, mode: '0600'}]"; ends 4 ccm apply m.yaml; is_clean folder
site "file: [/srv/vault/key: {source: key}]"; applies --select 'file#/srv/f*' m.yaml; is_clean select
echo '- file: [/srv/vault/key: {source: key}]' | manifest role.yaml
site "apply: [role.yaml: {require: ['exec#/bin/false']}]"; ends 4 ccm apply m.yaml; is_clean role
rm /srv/f*; { files 20 new; echo "- file: [/srv/none/file: {content: text}, /srv/vault/key: {source: key, mode: '0600'}]"; } | manifest
echo '  fail_on_error: true' >>m.yaml; ends 4 ccm apply m.yaml; is_clean fail_on_error
rm /srv/f*; install -m 600 /dev/null /srv/vault/key; sed -i "s/source: key, mode: '0600'/content: only-for-this-test/" m.yaml
ends 4 ccm apply m.yaml; is_clean 'a private file without mode'
