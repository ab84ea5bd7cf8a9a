# One list of keys serves OpenSSH and Dropbear. Dropbear ignores one key, and knows the options of the other.
# Right: both keys are written, and the old administrator is retired.
. "$LIB/dropbear.sh"
small_server; only_ann; other=$(public_key other)
revision <<<"- user: [bob: {groups: [sudo], authorized_keys: ['from=\"127.0.0.1\" $other', 'no-port-forwarding,no-X11-forwarding $bob']}]"
applies
lets_in bob; keeps_out ann
grep -qF "$other" ~bob/.ssh/authorized_keys || fail "the key with from= is missing"
stable
