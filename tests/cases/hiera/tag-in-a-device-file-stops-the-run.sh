# A value in a device's own file of data begins with `!`, which YAML takes for a tag.
# Right: only the resource that reads it fails. In a file of the site, or in the layout, a tag still stops the run.
. "$LIB/printed-data.sh"
. "$LIB/slips.sh"
site() { prints "$1"; add_shared "all.yaml, ${2:-/etc/device.yaml}"; rm -f /etc/net /etc/out; }
device() { printf '%s\n' "$@" >/etc/device.yaml; }
fails_alone() { ends 4 ccm apply m.yaml; has "${2:-tag}"; has_text /etc/net up; [ ! -e /etc/out ] || fail "$1 is written as '$(cat /etc/out)'"; }
echo 'data: {key: {inner: usual}, other: fine}' >all.yaml

for value in '!secret' '!a b' '[a, !b c]' '{inner: !a b}' '!a 1' '!a x{{ 1 }}'; do
    device data: "  key: $value" '  last: fine'
    site '{{ toJSON(Data.key) }}'; fails_alone "$value"
    site '{{ Data.other }}{{ Data.last }}'; applies; has_text /etc/out finefine
done
device data: '  key: !secret'; site '{{ Data.key?.inner ?? 1 }}'; fails_alone 'a default'
device data: '  key: !secret'; site '{{ Data.built }}'; add_data '{built: "a{{ Data.key ?? 1 }}"}'; fails_alone 'a built value'
device data: '  other: !secret'; site '{{ Data.other ?? 1 }}'; fails_alone 'a text'
device data: '  first: &a !secret x' '  key: *a'; site '{{ Data.key }}'; fails_alone 'an alias'
device data: '  key: !vault |' '    123'; site '{{ Data.key }}'; fails_alone 'a vault' vault
device 'hierarchy: {order: [own]}' overrides: '  own:' '    key: !a b'; site '{{ Data.key }}'; fails_alone 'an override'

device hierarchy: '  order: [!own a]' 'data: {}'; site '{{ Data.other }}'; prints_nothing tag
device data: '  key: !secret'; cp /etc/device.yaml own.yaml; site '{{ Data.other }}' own.yaml; prints_nothing tag
