# A key follows 20 other files, and its resource fails at its turn, for an unknown owner.
# Right: the key never reaches the card, whatever makes it private.
. "$LIB/ext4.sh"
card; mkdir -m 700 /srv/vault; echo only-for-this-test >key; install -m 600 key private-key
(umask 077; echo 'data: {token: only-for-this-test}' >private.yaml)
for key in "/srv/key: {source: key, mode: '0600'" '/srv/key: {source: private-key' '/srv/vault/key: {source: key' \
    "/srv/key: {content: '{{ Data.token }}'" "/srv/key: {content: '{{ file(\"private-key\") }}'"; do
    rm -f /srv/f*
    { echo '- exec: [/bin/true: {}]'; files 20 new; echo "- file: [$key, owner: no-such-user}]"; } | manifest
    ends 4 ccm apply --hiera private.yaml m.yaml
    has_files 20 new; sync -f /srv
    exits 1 grep -aq only-for-this-test card.img || fail "the key is on the card: $key"
done
