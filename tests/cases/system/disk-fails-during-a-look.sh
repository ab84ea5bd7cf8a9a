# A service must not start at boot, and the disk fails while its runlevel is read.
# Right: the run fails. It does not report that nothing is to be done.
need strace
printf '#!/bin/sh\ncase $1 in status) exit 3;; esac\n' | install /dev/stdin /etc/init.d/web
install /dev/null /etc/init.d/rcS; mkdir -p /etc/rc2.d; ln -s ../init.d/web /etc/rc2.d/S20web
echo '- service: {name: web, provider: sysv, ensure: stopped, enable: false}' | manifest
strace -f -o calls -P /etc/rc2.d -e inject=getdents64:error=EIO ccm apply m.yaml >out.txt 2>&1
code=$?
grep -q INJECTED calls || fail "set-up: the runlevel was not read"
[ $code = 4 ] && grep -q 'a disk has failed' out.txt || fail "exit code $code: $(cat out.txt)"
