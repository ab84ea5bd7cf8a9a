# The file for all machines builds a name from a map that each group sets. The group builds from that map too.
# Right: without a declaration, the error advises one. With it, both files find the map.
. "$LIB/strict.sh"
echo 'data: {lan: {zone: shop.example}, printer: "print.{{ Data.lan.zone }}"}' >shop.yaml
strict '  shared_data: [all.yaml, shop.yaml]' <<<'- file: [/srv/out: {content: "{{ Data.relay }} {{ Data.printer }}"}]'
echo "data: {relay: 'mail.{{ Data.lan.zone }}'}" >all.yaml
refuses 1 'declare that key in this file'
echo "data: {lan: null, relay: 'mail.{{ Data.lan.zone }}'}" >all.yaml
works; has_text /srv/out 'mail.shop.example print.shop.example'
