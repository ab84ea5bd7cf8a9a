# All that ccm can see of a reboot: the boot id, the uptime and an empty /run. Nothing really reboots.
. "$LIB/counted.sh"

# A command for a stand-in that boots at once.
NEW_BOOT='cat /proc/sys/kernel/random/uuid >/opt/boot_id'
# boot [SECONDS]: the machine has booted so long ago.
boot() { eval "$NEW_BOOT"; echo "${1:-600}.00 0.00" >/opt/uptime; rm -rf /run/ccm* /run/reboot-required; }
boot
quietly mount --bind /opt/boot_id /proc/sys/kernel/random/boot_id
quietly mount --bind /opt/uptime /proc/uptime

# board TEXT [COMMAND]: prints resources that write /srv/config, reboot for it, and then write /srv/later.
board() {
    printf -- '- %s\n' "file: [/srv/config: {ensure: present, content: $1}]" \
        "exec: [${2:-/opt/reboot}: {reboots: true, refreshonly: true, subscribe: ['file#/srv/config']}]" \
        "file: [/srv/later: {ensure: present, content: $1}]"
}
# A resource whose guard always wants a reboot.
ALWAYS='- exec: [/opt/reboot: {reboots: true, unless: test -e /srv/device}]'
