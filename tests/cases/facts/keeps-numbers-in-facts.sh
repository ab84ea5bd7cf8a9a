# Files of facts have quoted digits and ordinary numbers. One of them is the output of `ccm facts --yaml`.
# Right: the values stay, and nothing warns.
. "$LIB/slips.sh"
mkdir -p /etc/choria/ccm; printf '%s\n' 'site: "010"' 'rack: 12' 'load: 0.5' 'floor: 0' >/etc/choria/ccm/facts.yaml
ccm facts --yaml >saved.yaml
manifest <<<'- file: [/srv/out: {content: "{{ Facts.site }} {{ Facts.rack + 1 }} {{ Facts.load }} {{ Facts.floor }}"}]'
applies; unwarned; has_text /srv/out '010 13 0.5 0'
stable m.yaml --facts saved.yaml; unwarned
