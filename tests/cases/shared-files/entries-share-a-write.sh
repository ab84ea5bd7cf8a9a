# Twenty consecutive entries of one file, for each type that has entries.
# Right: the file is replaced once and flushed once, each resource has its event and its diff, and an undo takes all back.
# Tier: slow
need strace
mkdir -p /etc/config /etc/crontabs /srv/m; rm -rf /etc/cron.d /usr/sbin/cron /usr/sbin/crond
printf "config interface 'lan'\n" >/etc/config/network; echo '# names' >/etc/names; echo '# jobs' >/etc/crontabs/root
check() {
    echo "- $2" | sed "s/{/{each: '{{ 1..20 }}', /; s/@/{{ Item }}/g" | manifest
    old=$(cat "$1" 2>/dev/null)
    ends 0 strace -fy -o calls -e trace=fsync,rename,renameat,renameat2 ccm apply --undoable --diff m.yaml
    grep -qE 'Changed Resources: *20$' out.txt || fail "$1: not 20 changes"
    [ "$(grep -c "^+++ .*$1" out.txt)" = 20 ] || fail "$1: not 20 diffs"
    [ "$(grep -c "rename.*\"${1##*/}\"" calls)" = 1 ] || fail "$1 is not replaced once"
    [ "$(grep -c "fsync(.*<${1%/*}/[^/]*>" calls)" -le 2 ] || fail "$1 is flushed too often"
    stable
    ends 0 ccm undo
    [ "$(cat "$1" 2>/dev/null)" = "$old" ] || fail "$1 is not undone"
}
check /etc/names "line: {name: 'l@', path: /etc/names, line: 'host@', validate: 'grep -q host %'}"
check /etc/config/network "uci: {name: 'network.s@', kind: interface, options: {proto: none}}"
check /etc/crontabs/root "cron: {name: 'j@', schedule: '0 2 * * *', command: /bin/true}"
check /etc/fstab "mount: {name: '/srv/m/@', device: none, fstype: tmpfs}"
[ "$(grep -c /srv/m/ /proc/self/mounts)" = 0 ] || fail "the undo has left mounts"
for n in $(seq 20); do ip link add "d$n" type bridge || fail "no bridge"; done
check /etc/sysctl.d/99-ccm.conf "sysctl: {name: 'net.ipv4.conf.d@.forwarding', value: '1'}"
