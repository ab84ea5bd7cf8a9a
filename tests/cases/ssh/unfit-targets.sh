# Machines that cannot be reached, or cannot take ccm.
# Right: one clear line each, exit code 1, and nothing stays there. A folder that fits is found.
# Tier: slow
. "$LIB/ssh.sh"
target gate 2201
manifest <<<'- file: [/srv/a: {ensure: present, content: a}]'
one_line 1 'Connection refused' --host ssh://ann@127.0.0.1:2209 m.yaml; says 'ssh://ann@127.0.0.1:2209: not reached'
one_line 1 'give each machine with its own --host' --host gate,nas m.yaml
one_line 1 'it must be NAME, USER@NAME, or an address such as ssh://NAME:PORT' --host 'gate;nas' m.yaml
one_line 1 'a port or brackets need the form ssh://root@[::1]' --host 'root@[::1]' m.yaml
one_line 1 'need the form ssh://gate:2201' --host gate:2201 m.yaml
echo 'Authorized use only' >/opt/banner; BANNER='echo Please login as the user debian; exit; ' target cloud 2202 'Banner /opt/banner'
one_line 1 'Please login as the user debian' --host cloud m.yaml
one_line 1 'Permission denied' --host nobody@gate m.yaml
one_line 1 'the target has no sudo or doas' --host gate --sudo --ssh "$DATA/as-nobody" m.yaml
# BusyBox would use its own uname.
ln -sf /bin/dash /opt/box/sh
pretend() { rm /opt/box/uname; printf '#!/bin/sh\necho Linux %s\n' "$1" >/opt/box/uname; chmod +x /opt/box/uname; }
pretend ../sparc64; one_line 1 'no build of ccm is known for this system and processor, Linux ../sparc64' --host gate m.yaml
pretend mips; one_line 1 'cargo xtask dist --target mipsel-unknown-linux-musl --install' --host gate m.yaml; says ccm-binaries
pretend "$(uname -m)"
echo 'MemAvailable: 2048 kB' >/opt/meminfo; on gate mount --bind /opt/meminfo /proc/meminfo
one_line 1 'only 2 MiB of free RAM' --host gate m.yaml
on gate umount /proc/meminfo

on gate mount -o remount,size=1m /tmp; on gate install -d -o nobody /run/ccm-0
one_line 1 '/tmp/ccm-0 has too little free space; /run/ccm-0 belongs to another user' --host gate m.yaml
[ -z "$(on gate find /tmp/ccm-0 /run/ccm-0 /srv -type f)" ] || fail "something stays: $(on gate find /tmp /run/ccm-0 /srv -type f)"
on gate mount -o remount,noexec /tmp; on gate rmdir /run/ccm-0
applies --host gate m.yaml
[[ $(copies gate) == /run/ccm-0/*/ccm ]] || fail "ccm is at: $(copies gate)"
