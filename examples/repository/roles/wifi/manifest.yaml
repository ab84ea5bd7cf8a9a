# The Wi-Fi of the site: an access point on OpenWrt, or a client with wpa_supplicant.
# The router's radio must be on. Give its open Wi-Fi "OpenWrt" a key before you enable it.
# The client needs `wpa-conf /etc/wpa_supplicant/wpa_supplicant.conf` for wlan0 in /etc/network/interfaces.
# NetworkManager does not read that file.
data:
  # @validate value in ["access-point", "client"]
  wifi_mode: client
  wifi_ssid: Home
  # @require
  # @validate value matches "^[ -~]{8,63}$"
  wifi_key:

ccm:
  resources:
    - uci:
        name: wireless.home
        kind: wifi-iface
        options:
          device: radio0
          mode: ap
          network: lan
          encryption: psk2
          ssid: "{{ Data.wifi_ssid }}"
          key: "{{ Data.wifi_key }}"
        control: &access-point { if: "Data.wifi_mode == 'access-point'" }
    - service:
        name: network
        on_change: reload
        subscribe: ["uci#wireless.home"]
        control: *access-point

    - file:
        name: /etc/wpa_supplicant/wpa_supplicant.conf
        ensure: present
        parents: true
        mode: "0600"
        content: "{{ template('wpa_supplicant.conf.templ') }}"
        control: &client { if: "Data.wifi_mode == 'client'" }
    - exec:
        name: reload the Wi-Fi
        # A wpa_supplicant that is not running reads the file when it starts.
        provider: shell
        command: test ! -e /run/wpa_supplicant/wlan0 || wpa_cli -i wlan0 reconfigure
        refreshonly: true
        subscribe: ["file#/etc/wpa_supplicant/wpa_supplicant.conf"]
        control: *client
