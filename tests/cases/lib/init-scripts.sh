# Firmware whose only init system is a folder of scripts, as Buildroot and Yocto make it.
. "$LIB/program.sh"

# scripts_only: init scripts are the only init system.
scripts_only() { rm -rf /usr/bin/{systemctl,sv} /usr/sbin/{rc-service,update-rc.d} /lib/systemd /etc/init.d/* /etc/rc?.d/*; install /dev/null /etc/init.d/rcS; }

# dropbear_script FILE: starts the real Dropbear on port 2222. As on Buildroot, a failed start prints FAIL and exits 0.
dropbear_script() {
    need dropbear dropbearkey start-stop-daemon
    mkdir -p /etc/dropbear; rm -f /etc/dropbear/*; dropbearkey -t ed25519 -f /etc/dropbear/dropbear_ed25519_host_key >/dev/null 2>&1
    echo OPTIONS= >/etc/default/dropbear
    program "$1" <<'END'
. /etc/default/dropbear
up() { start-stop-daemon -S -q -p /var/run/dropbear.pid -x /usr/sbin/dropbear -- -p 127.0.0.1:2222 $OPTIONS || echo FAIL; }
down() { start-stop-daemon -K -q -p /var/run/dropbear.pid; sleep 1; }
case $1 in start) up ;; stop) down ;; restart) down; up ;; *) exit 1 ;; esac
END
    "$1" start; within 10 test -s /var/run/dropbear.pid
}

# yocto: SysV init, with Yocto's boot order. `networking` copies /etc/address to /run/address.
# Yocto's update-rc.d reads no header: `defaults` means number 20 in the runlevels 2 to 5.
yocto() {
    scripts_only; rm -f /etc/os-release /usr/lib/os-release; mkdir -p /etc/rc{S,2,3,4,5}.d
    echo id:5:initdefault: >/etc/inittab; program /etc/init.d/populate-volatile.sh <<<'exit 0'
    program /usr/sbin/update-rc.d <<'END'
[ "$1" != -f ] || shift
name=$1 number=20 levels='2 3 4 5'
case $2 in
    remove) exec rm -f /etc/rc?.d/[SK]??"$name" ;;
    start) number=$3; shift 3; levels=${*%.} ;;
    defaults) number=${3:-20} ;;
esac
ls /etc/rc?.d/[SK]??"$name" >/dev/null 2>&1 || for level in $levels; do ln -s "../init.d/$name" "/etc/rc$level.d/S$number$name"; done
END
    copier networking 01 address
}
# copier NAME NUMBER FILE: a service that copies /etc/FILE to /run when it starts. /run/FILE.first has what its first start found.
copier() {
    echo old >"/etc/$3"; ln -s "../init.d/$1" "/etc/rc5.d/S$2$1"
    program "/etc/init.d/$1" <<<"case \$1 in start | restart) cp /etc/$3 /run/$3; cp -n /etc/$3 /run/$3.first ;; stop) rm /run/$3 ;; esac"
}
# one_boot COMMANDS: boots with an empty /run and /tmp, and runs the commands. Then the power fails.
one_boot() {
    unshare --mount --pid --fork --mount-proc bash -c "mount -t tmpfs -o mode=755 none /run; mount -t tmpfs none /tmp
        for link in /etc/rcS.d/S* /etc/rc5.d/S*; do [ ! -f \$link ] || \$link start; done; $1" >out.txt 2>&1
}
# open_trial: applies m.yaml in a trial, and cuts the power.
open_trial() {
    one_boot 'ccm apply --confirm-within 1h m.yaml' || fail "no trial: $(tail -2 out.txt)"
    grep -qx new "$changed" || fail "the trial has changed nothing"
}
# changes SERVICE FILE: a manifest that changes the file of that service.
changes() { changed=/etc/$2; printf '%s\n' "- file: [/etc/$2: {content: new}]" "- service: [$1: {subscribe: ['file#/etc/$2']}]" | manifest; }

# connected: a client stays connected. Dropbear serves it in a second process of the same name.
connected() { exec 7<>/dev/tcp/127.0.0.1/2222; read -r -t 10 _ <&7 || fail "setup: no connection"; }
has_server() { [ -n "$(ss -Hltn sport = 2222)" ]; }

# loader NAME TOOL: a script without a daemon, which loads /etc/NAME.conf. The program NAME is installed.
loader() {
    program "/usr/sbin/$1" <<<'exit 0'; program "/usr/sbin/$2" <<<'for file; do :; done; cp "$file" /run/loaded'
    echo old | tee "/etc/$1.conf" >/run/loaded
    program "/etc/init.d/S35$1" <<END
case \$1 in start | restart) $2 /etc/$1.conf ;; stop) : >/run/loaded ;; *) exit 1 ;; esac
END
}
# boots_with FILE: at the next boot, the service starts with the old content of that file.
boots_with() { one_boot "grep -qx old /run/$1.first"; }
