# A router keeps /var in RAM. Its site has a service of its own, a job and a firewall rule, and drops them after a boot.
# Right: the service stops before its script goes, and no boot starts it. The rule leaves the running firewall. The router's own services go on.
. "$LIB/retire.sh"
. "$LIB/openwrt.sh"
router; lan; firewall; script cron 50 USE_PROCD=1 'start_service() { procd_open_instance; }'
quietly mount -t tmpfs none /var/lib; power_on
kept='- uci: ["firewall.@rule[name=ssh]": {options: {dest_port: 22}}]'
reload='- service: [firewall: {on_change: reload, subscribe: ["uci#firewall.*"]}]'
revision <<END; applies
- file:
    - /etc/init.d/station:
        mode: "0755"
        content: |
          #!/bin/sh /etc/rc.common
          START=90
          USE_PROCD=1
          start_service() { procd_open_instance; }
- service: [station: {enable: true}, network: {enable: true}, dnsmasq: {enable: true}]
- cron: [report: {schedule: "0 2 * * *", command: /bin/true}]
$kept
- uci: ["firewall.@rule[name=camera]": {options: {dest_port: 8554}}]
$reload
END
has_rule() { nft list ruleset | grep -qF "\"$1\""; }
umount /var/lib && mount -t tmpfs none /var/lib; power_on
there /run/procd/station/up /etc/ccm-state/sites; has_rule camera || fail "setup: the rule is not loaded"

revision <<<"$kept"$'\n'"$reload"; applies
gone /run/procd/station /etc/init.d/station /etc/rc.d/S90station
has_rule ssh && exits 1 has_rule camera || fail "the firewall has: $(nft list ruleset)"
exits 1 grep -r /bin/true /etc/crontabs || fail "the job stays"
there /run/procd/{network,dnsmasq}/up /etc/rc.d/S{20network,19dnsmasq}
stable
power_on; gone /run/procd/station; there /run/dhcp
