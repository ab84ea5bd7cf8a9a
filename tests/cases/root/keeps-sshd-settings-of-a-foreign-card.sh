# No program of an SD card can run on this processor. The user only writes a drop-in of sshd, which needs no emulator.
# Right: the file is written. If the card's shell runs, its damaged sshd fails the resource.
need busybox
mkdir -p disk/{etc/ssh/sshd_config.d,bin,usr/sbin,dev,proc,run,sys,tmp}
echo 'root:x:0:0::/root:/bin/sh' >disk/etc/passwd && echo 'root:x:0:' >disk/etc/group
echo 'Include /etc/ssh/sshd_config.d/*.conf' >disk/etc/ssh/sshd_config
for program in bin/sh usr/sbin/sshd; do printf '\177ELF\0' | install /dev/stdin disk/$program; done
manifest <<<'- file: [/etc/ssh/sshd_config.d/a.conf: {content: PrintMotd no}]'
applies --root disk m.yaml; has_text disk/etc/ssh/sshd_config.d/a.conf 'PrintMotd no'

install "$(command -v busybox)" disk/bin/sh
for library in $(ldd disk/bin/sh 2>/dev/null | grep -o '/[^ ]*'); do install -D "$library" "disk$library"; done
sed -i 's/PrintMotd/PrintMod/' m.yaml; refuses 4 'cannot check the new content' --root disk m.yaml
