# A guest network on OpenWrt: a Wi-Fi of its own that reaches the internet and nothing else, with
# fixed addresses for some devices.
#
#     (umask 077; echo 'data: { key: YOUR-KEY }' >key.yaml)
#     ccm apply --hiera key.yaml --noop --diff examples/guest-network
#     ccm apply --hiera key.yaml --confirm-within 2m --reboot-if-needed examples/guest-network
#     ccm confirm    # from a new login
#
# The radio must be on, which it may not be on a new router. Give the open Wi-Fi "OpenWrt" a key before you enable it.
#
# Consecutive sections of a file are one write to the flash. The services
# are reloaded: a restart of `network` would take all interfaces down.
data:
  ssid: Guests
  # @require
  # @validate len(value) >= 8
  key:
  radio: radio0
  router: 192.168.3.1/24
  leases:
    printer: { mac: "02:00:00:00:00:10", host: 10 }
    tv: { mac: "02:00:00:00:00:11", host: 11 }

ccm:
  resources:
    - uci:
        - "network.@device[name=br-guest]":
            options: { type: bridge, bridge_empty: true }
        - network.guest:
            kind: interface
            options:
              proto: static
              device: br-guest
              ipaddr: "{{ ipaddr(Data.router, 'address') }}"
              netmask: "{{ ipaddr(Data.router, 'netmask') }}"

        - wireless.guest:
            kind: wifi-iface
            options:
              device: "{{ Data.radio }}"
              mode: ap
              network: guest
              ssid: "{{ Data.ssid }}"
              encryption: sae-mixed
              key: "{{ Data.key }}"
              isolate: true

        - dhcp.guest:
            kind: dhcp
            options: { interface: guest, start: 100, limit: 150, leasetime: 1h }

    - uci:
        each: "{{ Data.leases }}"
        name: "dhcp.@host[name={{ Key }}]"
        options:
          mac: "{{ Item.mac }}"
          ip: "{{ ipaddr(Data.router, Item.host) | ipaddr('address') }}"

    - uci:
        # With `device`, the rules also hold while the network comes up.
        - "firewall.@zone[name=guest]":
            options:
              network: [guest]
              input: REJECT
              output: ACCEPT
              forward: REJECT
              device: [br-guest]
        - firewall.guest_wan:
            kind: forwarding
            options: { src: guest, dest: wan }
        - "firewall.@rule[name=Allow-Guest-DNS]":
            options: { src: guest, proto: [tcp, udp], dest_port: 53, target: ACCEPT }
        - "firewall.@rule[name=Allow-Guest-DHCP]":
            options: { src: guest, proto: udp, dest_port: 67, family: ipv4, target: ACCEPT }

    # The firewall comes first, so that the network never runs without its rules.
    - service:
        - defaults: { on_change: reload }
        - firewall: { subscribe: ["uci#firewall.*"] }
        - network:
            subscribe: ["uci#network.*", "uci#wireless.*"]
            require: ["uci#firewall.*", "service#firewall"]
        - dnsmasq: { subscribe: ["uci#dhcp.*"] }
