# The manifest of a live machine has packages. It is applied to a card whose apt cannot run on this processor.
# Right: packages that are as wanted are stable. The others fail, and the error names the program that cannot run.
# Evidence: the database of dpkg is a text file, see dpkg(1)
mkdir -p disk/{etc,dev,proc,run,sys,tmp,var/lib/dpkg,var/lib/apt/lists}
echo 'root:x:0:0::/root:/bin/sh' >disk/etc/passwd && echo 'root:x:0:' >disk/etc/group
for program in sh apt-{get,cache,mark} dpkg{,-query,-deb}; do printf '\177ELF\0' | install -D /dev/stdin disk/usr/bin/$program; done
printf 'Package: %s\nStatus: install ok installed\nArchitecture: armhf\nVersion: 1\nProvides: editor\n\n' ed nano >disk/var/lib/dpkg/status
printf 'Package: nano\nArchitecture: armhf\nAuto-Installed: 1\n' >disk/var/lib/apt/extended_states
touch disk/a.deb
manifest <<<'- package: [ed: {ensure: "1"}, nano: {ensure: present}, editor: {ensure: present}, zsh: {ensure: absent}]'
stable --root disk m.yaml
for package in 'zsh: {ensure: present}' 'ed: {ensure: absent}' 'ed: {ensure: latest}' 'a: {ensure: present, source: /a.deb}'; do
    manifest <<<"- package: [$package]"
    ccm apply --root disk m.yaml >out.txt 2>&1
    [ $? = 4 ] && grep -qE 'failed.*errors=.*(apt|dpkg)-' out.txt || fail "$package: $(grep -m1 ERROR out.txt)"
done
