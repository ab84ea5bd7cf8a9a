# A device with examples/stick installed, and the real systemd.
# The folder /srv/sticks/NAME stands in for the stick /dev/NAME, and bind mounts stand in for `mount` of util-linux 2.38.
. "$LIB/systemd.sh"

empty_systemd
install /bin/true /lib/systemd/systemd-udevd
mkdir -p site /srv/sticks/sda1 /srv/sticks/sdb1; cp -r /checkout/examples/stick .
quietly ccm bundle keygen -s site.key -p stick/site.pub
quietly ccm apply stick
[ -x /usr/local/sbin/ccm-stick ] || fail "setup: the example is not installed"
echo SIGNAL=/case/note >/etc/default/ccm-stick
printf '%s\n' '#!/bin/sh' 'echo "$1" >>/case/signals' >note; chmod +x note; : >signals
# The kernel refuses a read-only mount of a partition that is mounted for writing. /case/mounted appears at the first mount.
cat >/usr/local/sbin/mount <<'END'
#!/bin/bash
source=${*: -2:1} target=${*: -1}
[[ $source == /dev/sd* && $* != *tmpfs* ]] || exec /bin/mount "$@"
mode=rw; [[ ! $* =~ [\ ,]ro[\ ,] ]] || mode=ro
read -r _ from _ options _ < <(grep "^$source " /proc/mounts)
[ -z "$from" ] || [ "${options%%,*}" = $mode ] || exit 32
touch /case/mounted
/bin/mount -o bind,$mode "${from:-/srv/sticks/${source##*/}}" "$target"
END
chmod +x /usr/local/sbin/mount

# bundle VERSION FILE [RESOURCE...]: a site that writes its version to /etc/site, after the resources.
bundle() {
    printf '%s\n' "${@:3}" "- file: [/etc/site: {content: '$1'}]" | manifest site/manifest.yaml
    rm -f site.ccm; quietly ccm bundle create site -o site.ccm --key "${SECRET:-site.key}" --name site --counter "$1"
    mv site.ccm "$2"
}
has_site() { [ "$(cat /etc/site 2>/dev/null)" = "$1" ]; }
# has_result TEXT [FOLDER]: the result begins so.
has_result() { [[ $(cat "${2:-/srv/sticks/sda1}"/results/*.txt 2>/dev/null) == "$1"* ]]; }
# visit [NAME]: calls the script as the unit of a stick does.
visit() { PATH=/usr/local/sbin:$PATH ends 0 ccm-stick "/dev/${1:-sda1}"; }

# service NAME LINE...: a service that the boot starts.
service() {
    printf '%s\n' '[Unit]' Before=multi-user.target '[Service]' "${@:2}" >"/etc/systemd/system/$1.service"
    ln -s "../$1.service" /etc/systemd/system/multi-user.target.wants/
}
# switch_on: starts a boot of at least three seconds, and does not wait for its end.
switch_on() {
    [ -e /etc/systemd/system/slow.service ] || service slow Type=oneshot 'ExecStart=/bin/sleep 3'
    start_systemd "$(mktemp -d "$group/boot.XXXXXX")" "$NO_LOG"
}
cut_power() { power_off || fail "setup: systemd stays"; rm -rf /run/systemd /run/ccm*; }
has_booted() { nsenter -t "$first" -m -p systemctl -q is-active multi-user.target; }
# plug [NAME]: starts the unit that the udev rule names.
plug() {
    local unit; unit=$(sed -n 's/.*SYSTEMD_WANTS}+="\([^"]*\)".*/\1/p' /etc/udev/rules.d/*ccm-stick.rules | head -n 1)
    quietly nsenter -t "$first" -m -p systemctl start --no-block "${unit/\%k/${1:-sda1}}"
}
# own_disk NAME FOLDER: the device's fstab mounts this USB disk there.
own_disk() {
    mkdir -p "$2"; echo "/dev/$1 $2 vfat defaults,nofail 0 0" >>/etc/fstab
    quietly /bin/mount -t tmpfs "/dev/$1" "$2"
}
