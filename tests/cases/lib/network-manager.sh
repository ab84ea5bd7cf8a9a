# A board whose Wi-Fi is set up by NetworkManager.
PROFILE=/etc/NetworkManager/system-connections/home.nmconnection

# board: a stand-in for NetworkManager 1.42, with the three states that the real one has.
# The profile is on the disk. `connection reload` copies it to /run/nm/loaded. `connection up` copies that to /run/nm/active.
# `connection modify` writes the disk and the loaded copy. A reload of the service reads no profile.
board() {
    need systemctl
    mkdir -p "${PROFILE%/*}" /run/nm
    printf '[connection]\nid=home\n[wifi-security]\npsk=right-key\n[ipv4]\nmethod=auto\n' | install -m 600 /dev/stdin $PROFILE
    cp $PROFILE /run/nm/loaded; cp $PROFILE /run/nm/active
    install /dev/stdin /usr/local/bin/nmcli <<END
#!/bin/sh
case "\$*" in
    c*" reload" | c*" load "*) cp $PROFILE /run/nm/loaded ;;
    c*" mod"*) sed -i "s/^\${4##*.}=.*/\${4##*.}=\$5/" $PROFILE /run/nm/loaded ;;
    *c*" up "* | d*" connect "*) cp /run/nm/loaded /run/nm/active ;;
esac
END
    printf '#!/bin/sh\n' | install /dev/stdin /usr/sbin/service
}
# key_manifest COMMAND: m.yaml puts a new key into the profile, followed by that command.
key_manifest() {
    manifest <<END
- file: [$PROFILE: {into: ini, mode: "0600", values: {wifi-security: {psk: other-key}}}]
- exec: [use: {provider: shell, command: "$1", refreshonly: true, subscribe: ["file#$PROFILE"]}]
END
}
# new_key COMMAND: tries that manifest. The trial stays open, and its output is in out.txt.
new_key() { key_manifest "$1"; applies m.yaml --confirm-within 10m; }
warns() { grep -q 'nothing reloads' out.txt; }
in_use() { grep -qx "$1" /run/nm/active; }

# netplan_board [FILE]: as `board`, for Ubuntu 26.04 and Raspberry Pi OS 13, which store the profile as YAML. Each activation adds a line to /run/nm/activations.
UUID=0d3a7c1e-5b52-4a7e-9f41-6c2f0e8b7a10
netplan_board() {
    board; rm $PROFILE; PROFILE=/etc/netplan/${1:-90-NM-$UUID.yaml}
    install -D -m 600 /dev/stdin $PROFILE <<'END'
network:
  wifis:
    wlan0:
      access-points:
        "Home Net":
          psk: right-key
          networkmanager:
            name: "home"
END
    cp $PROFILE /run/nm/loaded; cp $PROFILE /run/nm/active; : >/run/nm/activations
    install /dev/stdin /usr/local/bin/nmcli <<END
#!/bin/sh
case "\$*" in
    c*" reload") cp $PROFILE /run/nm/loaded ;;
    c*" mod"*) sed -i "s/ \${4##*.}: .*/ \${4##*.}: \$5/" $PROFILE /run/nm/loaded ;;
    c*" up "* | d*" reapply "*) cp /run/nm/loaded /run/nm/active; echo "\$*" >>/run/nm/activations ;;
esac
END
}
