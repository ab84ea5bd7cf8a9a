# A manifest that prints values of its data.

# prints TEMPLATE: m.yaml writes "up" to /etc/net, and then that template to /etc/out.
prints() { manifest <<<"- file: [/etc/net: {content: up}, /etc/out: {content: '$1'}]"; }
# add_data MAP, add_shared FILES: m.yaml gets that source of data.
add_data() { sed -i "1i data: $1" m.yaml; }
add_shared() { echo "  shared_data: [$1]" >>m.yaml; }
# prints_nothing TEXT: the run must stop with this text, and must not write /etc/out.
prints_nothing() { refuses 1 "$1"; [ ! -e /etc/out ] || fail "'$(cat /etc/out)' is written"; }
