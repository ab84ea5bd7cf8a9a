# Holds a package on Debian 13 while another program has the lock of dpkg. dpkg 1.22 names that program in its message.
# Right: ccm waits.
# Tier: slow
need apt-mark
mv /usr/bin/apt-mark /usr/bin/apt-mark.real
install /dev/stdin /usr/bin/apt-mark <<'END'
#!/bin/sh
[ "$1" = hold ] && mkdir /run/once 2>/dev/null || exec apt-mark.real "$@"
echo 'dpkg: error: dpkg frontend lock was locked by /usr/bin/python3.13 process with pid 77' >&2; exit 100
END
manifest <<<'- package: [bash: {ensure: present, hold: true}]'
applies
apt-mark showhold | grep -qx bash || fail "not held"
