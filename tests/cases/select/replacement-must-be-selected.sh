# A router replaces the package of its wireless uplink. The user selects only the removal. This opkg is a stand-in.
# Right: the package stays, since nothing would install its replacement. With both selected, it is replaced.
echo ID=openwrt >/etc/os-release; mkdir -p /usr/lib/opkg /var/opkg-lists; touch /var/opkg-lists/main
PATH=/usr/bin:$PATH
install /dev/stdin /usr/bin/opkg <<'END'
#!/bin/sh
case " $* " in
    *" --download-only "*) ;;
    *" remove "*) : >/usr/lib/opkg/status ;;
    *" install "*) printf '%s\n' 'Package: wpad-openssl' 'Version: 1' 'Status: install user installed' 'Architecture: all' '' >/usr/lib/opkg/status ;;
    *" info "*) printf '%s\n' 'Package: wpad-openssl' 'Version: 1' 'Status: unknown ok not-installed' 'Architecture: all' '' ;;
esac
END
printf '%s\n' 'Package: wpad-basic' 'Version: 1' 'Status: install user installed' 'Architecture: all' '' >/usr/lib/opkg/status
manifest <<'END'
- package: [defaults: {provider: opkg}, wpad-basic: {ensure: absent}, wpad-openssl: {ensure: present}]
- file: [/srv/other: {ensure: present}]
END
refuses 4 'apply both' m.yaml --select 'package#wpad-basic'
grep -q wpad-basic /usr/lib/opkg/status || fail "the uplink's package is removed"
applies m.yaml --select 'package#*'
grep -q wpad-openssl /usr/lib/opkg/status || fail "the package is not replaced"
