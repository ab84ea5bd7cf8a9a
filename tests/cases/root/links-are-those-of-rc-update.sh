# The user enables and disables services of OpenRC on a card whose programs cannot run.
# Right: the runlevels are those that rc-update makes.
# Evidence: rc-update(8)
need rc-update
rm -rf /etc/runlevels && mkdir -p /etc/runlevels/{sysinit,boot,default,nonetwork} disk/{etc/init.d,dev,proc,run,sys,tmp}
echo 'root:x:0:0::/root:/bin/sh' >disk/etc/passwd && echo 'root:x:0:' >disk/etc/group
for program in init rc-service rc-update; do printf '\177ELF\0' | install -D /dev/stdin disk/sbin/$program; done
for name in new early rare old; do
    echo '#!/sbin/openrc-run' | install /dev/stdin /etc/init.d/$name && cp /etc/init.d/$name disk/etc/init.d/
done
for words in 'early boot' 'rare nonetwork' 'old boot' 'old nonetwork'; do rc-update -q add $words; done
cp -a /etc/runlevels disk/etc/
manifest <<<'- service: [new: {enable: true}, early: {enable: true}, rare: {enable: true}, old: {enable: false}]'
applies --root disk m.yaml
for words in 'add new default' 'add rare default' '-a del old'; do rc-update -q $words; done
diff -r --no-dereference /etc/runlevels disk/etc/runlevels >diff.txt || fail "$(cat diff.txt)"
[ -L /etc/runlevels/default/new ] || fail "setup: rc-update has made no link"
stable --root disk m.yaml
