# The user changes the host name or /etc/hosts on a card from Raspberry Pi Imager, whose cloud-init writes them at each boot.
# Right: the run that makes the change warns once, unless it also switches cloud-init off or edits its template. It fails if
# the settings of cloud-init show that the change will be undone.
. "$LIB/imager.sh"
. "$LIB/slips.sh"
. "$LIB/strict.sh"
block='- file: [/etc/hosts: {into: block, content: "10.0.0.5 nas\n"}]'
runs() { imager; printf '%s\n' "$@" | strict; applies; }
runs '- hostname: [sensor1: {}]' '- line: [own: {path: /etc/hosts, pattern: "^127.0.1.1", line: "127.0.1.1 sensor1"}]' "$block"
[ "$(grep level=WARN out.txt | grep -c /etc/cloud/cloud-init.disabled)" = 1 ] || fail "not one warning: $(cat out.txt)"
grep -q nas /etc/hosts || fail "the block is missing"
stable; unwarned
runs '- file: [/etc/hosts: {content: "127.0.0.1 localhost\n"}]'; warned cloud-init
allows '[cloud-init]'; imager; applies; unwarned
runs '- file: [/etc/motd: {content: new}]'; unwarned
off='- file: [/etc/cloud/cloud-init.disabled: {content: ""}]'
runs "$off" "$block"; unwarned
runs "$block" "$off"; unwarned
runs "$block" '- line: [/etc/cloud/templates/hosts.debian.tmpl: {line: 10.0.0.5 nas, create: true}]'; unwarned
runs '- hostname: [sensor1: {}]'; warned /etc/hostname
runs '- hostname: [sensor1: {}]' '- file: [/etc/cloud/cloud.cfg: {content: "preserve_hostname: yes"}]'; lacks cloud-init

# Without manage_etc_hosts, only the name is in danger, and only if the user data gives one.
with_data() { imager; sed -i 1,2d /etc/hosts; printf '%s\n' '#cloud-config' "${@:2}" >/var/lib/cloud/instance/cloud-config.txt; strict <<<"$1"; ends "${code:-0}" ccm apply m.yaml; }
undone() { code=4 with_data "$@"; has '[cloud-init]'; }
undone '- hostname: [sensor1: {}]' 'hostname: pi'; has 'its user data sets the host name'
with_data '- hostname: [sensor1: {}]' 'hostname: pi' 'preserve_hostname: true'; unwarned
with_data '- hostname: [sensor1: {}]' 'hostname: pi' 'preserve_hostname:  True # set by ccm'; unwarned
undone '- hostname: [sensor1: {}]' 'hostname: pi' 'preserve_hostname: false'; has 'its user data sets the host name'
preserves() { printf '%s\n' '- hostname: [sensor1: {}]' "- file: [/etc/cloud/$1: {content: 'preserve_hostname: true', parents: true}]"; }
undone "$(preserves cloud.cfg)" 'hostname: pi' 'preserve_hostname: false'
undone "$(preserves cloud.cfg.d/99.cfg.bak)" 'hostname: pi'
with_data '- hostname: [sensor1: {}]' 'timezone: UTC'; unwarned
with_data "$block" 'hostname: pi'; unwarned
with_data '- hostname: [sensor1: {}]' 'hostname: sensor1'; unwarned
with_data $'- hostname: [sensor1: {}]\n- file: [/etc/cloud/cloud.cfg.d/99-name.cfg: {content: "preserve_hostname: true", parents: true}]' 'hostname: pi'; unwarned
with_data '- hostname: [sensor1: {}]' 'hostname: "sensor1"' 'manage_etc_hosts: true'; unwarned
undone "$block" 'manage_etc_hosts: true'
with_data "$block" 'manage_etc_hosts: localhost'; unwarned
