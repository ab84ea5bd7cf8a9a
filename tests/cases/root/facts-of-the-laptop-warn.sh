# A manifest for a board reads its address from the facts, and is applied to the card on a laptop.
# Right: a warning says that the value is the running machine's, and names --fact.
. "$LIB/slips.sh"
ip address add 192.0.2.50/24 dev lo; ip route add default dev lo src 192.0.2.50
mkdir -p card/etc
manifest <<<'- file: [{/etc/broker.conf: {ensure: present, content: "listener 1883 {{ Facts.network.default_ipv4 }}\n"}}]'
applies --root card m.yaml
grep -q -- --fact out.txt || fail "no warning, and the card has: $(cat card/etc/broker.conf)"

manifest <<<'- file: [/etc/b: {content: "{{ Facts.network.default_ipv4 }} {{ lookup(`facts.memory.virtual.total`) }} {{ len(Facts.cpu.info) }}"}]'
echo 'network: {default_ipv4: 192.0.2.7}' >board.yaml
applies --root card --facts board.yaml m.yaml
has_text <(grep -o 'the fact [a-z._]* describes' out.txt | cut -d' ' -f3 | sort | xargs) 'cpu.info memory.virtual'
allows '[builder-facts]'; applies --root card m.yaml; unwarned
