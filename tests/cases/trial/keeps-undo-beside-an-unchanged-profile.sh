# A trial changes another file, and activates a profile in /etc/netplan that it has not changed.
# Right: the undo does not connect again.
. "$LIB/program.sh"
need systemctl
# A stand-in for the NetworkManager of Ubuntu 26.04 and Raspberry Pi OS 13, which stores its profiles as YAML.
mkdir -p /etc/netplan /etc/NetworkManager/system-connections /run/nm
install -m 600 /dev/stdin /etc/netplan/90-NM-0d3a7c1e-5b52-4a7e-9f41-6c2f0e8b7a10.yaml <<'END'
network:
  wifis:
    wlan0:
      psk: right-key
      method: auto
      networkmanager:
        name: "home"
END
program /usr/sbin/service </dev/null
program /usr/local/bin/nmcli <<<'case "$*" in c*" up "* | d*" reapply "*) echo "$*" >>/run/nm/activations ;; esac'
manifest <<<$'- file: [/etc/motd: {content: new}]\n- exec: [nmcli connection up home: {undo: "true"}]'
applies m.yaml --confirm-within 10m; ends 0 ccm undo
[ "$(wc -l </run/nm/activations)" = 1 ] || fail "the undo has connected again"
