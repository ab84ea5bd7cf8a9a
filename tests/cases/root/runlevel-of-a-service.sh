# On Alpine, syslog and a service of the operator are in the runlevel `boot`. A manifest disables them, and later enables them again.
# Right: they are back in `boot`, also after an undo. Alpine's own services get there without ever having been enabled.
mkdir -p disk/{sbin,etc/{init.d,runlevels/{boot,default}}}
echo ID=alpine >disk/etc/os-release
for program in rc-service rc-update init; do install /dev/null disk/sbin/$program; done
for name in syslog own hwclock web; do install /dev/null disk/etc/init.d/$name; done
ln -s /etc/init.d/{syslog,own} disk/etc/runlevels/boot/
services() { local enable=$1; shift; printf -- "- service: [%s: {provider: openrc, enable: $enable}]\n" "$@" | manifest; }
has() { [ "$(cd disk/etc/runlevels && find . -type l | sort | xargs)" = "$*" ] || fail "not $*: $(find disk/etc/runlevels -type l)"; }
services false syslog own
applies --undoable --root disk m.yaml; has
ends 0 ccm undo --root disk; has ./boot/own ./boot/syslog
applies --root disk m.yaml
services true syslog own hwclock web
applies --root disk m.yaml; has ./boot/hwclock ./boot/own ./boot/syslog ./default/web
stable --root disk m.yaml
