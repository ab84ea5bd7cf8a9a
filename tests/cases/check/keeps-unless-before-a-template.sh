# Skipped resources print a missing value, a list, and an empty address.
# Right: `unless` protects them, as in the specification, and the run succeeds.
. "$LIB/first-change.sh"
site 'data: {relay: null, peers: [a, b], offline: true}' <<'END'
- file:
    - /srv/relay: {content: "{{ Data.relay.host }}", control: {unless: Data.relay == nil}}
    - /srv/peers: {content: "to {{ Data.peers }} from {{ Facts.network.default_ipv4 }}", control: {unless: Data.offline}}
END
applies; has_text /srv/first x; [ "$(ls /srv)" = first ] || fail "a skipped resource has run"
