# The functions of a generated site's script. They run in tests/compat/machine.sh; machine.rs reads their output.
init_system systemd
mkdir -p /var/{lib,packages} /etc/{with-undo,without-undo,pam.d,conf.d} /root/.ssh /srv/{data,lists,purged,owned} /site/empty
printf '%s\n' 'root:x:0:0::/root:/bin/sh' 'web:x:33:33::/:/bin/sh' >/etc/passwd
printf '%s\n' root:x:0: web:x:33: >/etc/group
echo old | tee /etc/{shared.conf,app.conf,pam.d/sshd} /root/.ssh/authorized_keys /srv/{shared.conf,{purged,owned}/stray} >/dev/null
echo '{{ Data.id }} {{ Data.port }}' >/site/conf.templ
echo '[[ Data.id ]][[ if Data.on ]] [[ Data.port ]][[ end ]]' >/site/conf.jet
install /tmp/tools.sh /tmp/init/opkg
ln -s /bin/{chmod,chown,rm} /tmp/init
# mark KIND NAME [flaky]: logs that it has run. With `flaky`, it fails while /site/broken exists.
cat >/tmp/init/mark <<'END' && chmod +x /tmp/init/mark
#!/bin/sh
echo "mark $*" >>/tmp/marks
[ "$3" != flaky ] || [ ! -e /site/broken ]
END
cd /site
mask=022
echo "machine gw $mask"

# machine NAME UMASK: goes on as a new machine of a fleet, with the facts of facts/NAME.json.
machine() {
    echo "machine $1 $2"
    mask=$2
    hostname "$1"
    rm -rf /srv/fleet /var/lib/ccm
    mkdir /srv/fleet
    cp "facts/$1.json" /etc/choria/ccm/facts.json
}

# run ARGUMENTS: calls ccm, and prints its events, its exit code, the marks and the files.
run() {
    local code=0 paths=(/etc /srv /root /var/packages '(' -name 'ccm*' -o -name systemd ')' -prune -o)
    echo "run $*"
    : >/tmp/marks
    [ "$1" != apply ] || set -- "$@" --format json
    umask "$mask"
    timeout -s KILL 120 env PATH=/tmp/init /tools/ccm "$@" >/tmp/out 2>/tmp/errors || code=$?
    umask 022
    [ "$1" != check ] || cat /tmp/out >>/tmp/errors
    sed -n 's/^{"protocol"/event &/p' /tmp/out
    sed 's/^/says /' /tmp/errors
    echo "exit $code"
    cat /tmp/marks
    find "${paths[@]}" -type f -printf '%p:%M %U %G, %s bytes\n' -o -printf '%p:%M %U %G %l\n'
    find "${paths[@]}" -type f -exec grep -aH '' {} +
}
run --version
