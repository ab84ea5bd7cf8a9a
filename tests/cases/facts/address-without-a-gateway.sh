# A file has the machine's address, and a run comes while the default route is gone.
# Right: the file fails and names the empty fact, in each language. A manifest that allows for it runs, and `@require` stops the run.
. "$LIB/slips.sh"
. "$LIB/strict.sh"
quietly ip link add lan up type veth peer name far; quietly ip link set far up; quietly ip address add 192.0.2.9/24 dev lan
echo 'listen=[[ Facts.network.default_ipv4 ]]:80' >printed.jet
echo '[[ if Facts.network.default_ipv4 != "" ]]listen=[[ Facts.network.default_ipv4 ]][[ end ]]' >tested.jet
prints() { strict <<<"- file: [/srv/app.conf: {content: \"$1\"}]"; }
writes() { prints "$1"; applies; }
printed=('listen={{ Facts.network.default_ipv4 }}:80' "{{ lookup('facts.network.default_ipv4') ?? '::' }}" "{{ template('printed.jet') }}")
quietly ip route add default via 192.0.2.1
for content in "${printed[@]}"; do writes "$content"; unwarned; grep -q 192.0.2.9 /srv/app.conf || fail "no address in $content"; done
quietly ip route del default
for content in "${printed[@]}"; do prints "$content"; refuses 4 'network.default_ipv4 is empty'; done
ends 0 ccm check m.yaml; lacks 'is empty'

writes "{{ template('tested.jet') }}"; unwarned
writes "{{ Facts.network.default_ipv4 ?? '' }}"; unwarned
writes "{{ Facts.network.default_ipv4 != '' ? Facts.network.default_ipv4 : '127.0.0.1' }}"; unwarned; has_text /srv/app.conf 127.0.0.1
printf '%s\n' data: '  # @require' '  address: "{{ Facts.network.default_ipv4 }}"' >>m.yaml
refuses 1 'is required'

# A private file gets the same error, without its text.
printf '%s\n' data: '  url: "https://ann:hunter2@[{{ Facts.network.default_ipv6 }}]/"' | install -m 600 /dev/stdin secrets.yaml
strict '  secrets: [secrets.yaml]' <<<'- file: [/srv/app.conf: {content: "{{ Data.url }}"}]'
refuses 4 'no default route for IPv6'; lacks hunter2
