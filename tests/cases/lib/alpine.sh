# Stand-ins for Alpine's OpenRC and lbu.
as_alpine() { rm /etc/os-release; echo ID=alpine >/etc/os-release; }

# openrc NAME[:NEEDED]...: stand-ins for OpenRC, in which these services run. /run/rc/NAME has the state of each.
# As in OpenRC 0.52, a restart starts the dependent services in the background, after the command has ended.
# They write to the command's output. If that fails, the daemon runs, but the service stays in `starting`.
openrc() {
    mkdir -p /run/rc /run/needs
    for it; do echo started >"/run/rc/${it%:*}"; [[ $it != *:* ]] || echo "${it%:*}" >>"/run/needs/${it#*:}"; done
    cat >/sbin/rc-service <<'END'
#!/bin/bash
while [[ $1 = -* ]]; do shift; done
case $2:$(cat "/run/rc/$1") in
    status:started) echo ' * status: started' ;;
    status:starting) echo ' * status: starting'; exit 8 ;;
    status:*) echo ' * status: stopped'; exit 3 ;;
    start:starting | restart:starting) echo " * start-stop-daemon: $1 is already running" >&2; exit 1 ;;
    start:* | restart:*)
        [ ! -e "/run/hook-$1" ] || . "/run/hook-$1"
        echo started >"/run/rc/$1"
        [ "$2" = start ] || for other in $(cat "/run/needs/$1" 2>/dev/null); do
            echo starting >"/run/rc/$other"
            { sleep 1; echo " * Starting $other ... [ ok ]" && echo started >"/run/rc/$other"; } &
        done
        ;;
esac
END
    printf '#!/bin/sh\nls /run/rc | sed "s/$/ | default/"\n' >/sbin/rc-update
    chmod +x /sbin/rc-{service,update}
}

# diskless: /etc, /home and /usr/local are RAM. The stand-in for lbu saves what the real one does:
# /etc without the regular files of /etc/init.d, and the paths that a line with + in protected_paths.d names.
diskless() {
    as_alpine; find /home -mindepth 1 -delete; mkdir -p /ram /etc/{lbu,init.d,apk/protected_paths.d}; mount -t tmpfs none /ram
    cat >/usr/sbin/lbu <<'END'
#!/bin/sh
cd /
list() { find etc ! \( -type f -path 'etc/init.d/*' \); sed -n 's/^+//p' etc/apk/protected_paths.d/*.list | xargs -r -I{} find {}; }
case $1 in list | ls) list ;; commit | ci) list >/run/saved ;; esac 2>/dev/null
exit 0
END
    chmod +x /usr/sbin/lbu
    mkdir /ram/local; cp -a /usr/local/bin /ram/local/; cp -a /etc /home /ram/
    mount --bind /ram/etc /etc; mount --bind /ram/home /home; mount --bind /ram/local /usr/local
}
# with_commit <<EOF: applies these resources as the manual says for a diskless Alpine.
with_commit() {
    manifest site.yaml
    printf '%s\n' '- apply: [site.yaml: {}]' '- exec: [lbu commit -d: {refreshonly: true, subscribe: ["apply#*"]}]' | manifest
    applies; [ -s /run/saved ] || fail "setup: lbu has not run"
}
is_started() { grep -qx started "/run/rc/$1"; }
