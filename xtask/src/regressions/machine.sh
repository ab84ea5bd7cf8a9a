# The functions of a generated site's script. They run in tests/compat/machine.sh; machine.rs reads their output.
init_system systemd
mkdir -p /var/{lib,packages} /etc/{with-undo,without-undo,pam.d,conf.d} /home /root/.ssh /srv/{data,lists,purged,owned} /site/empty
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

# save_image, reinstall: a new installation has the /etc of the image and no state, and keeps all other files.
save_image() { cp -a /etc /tmp/image; }
reinstall() { mv /etc /tmp/replaced; mv /tmp/image /etc; rm -rf /var/lib/ccm; }
# leave FOLDER OWNER:GROUP: creates a folder. It stays root's if a run has failed to create the account.
leave() { mkdir -m 770 "$1"; chown "$2" "$1" || true; }

# read_only FOLDER [WRITABLE...]: makes a folder read-only, except for some folders in it.
read_only() {
    local folder
    for folder; do mkdir -p "$folder"; mount --bind "$folder" "$folder"; done
    mount -o remount,bind,ro "$1"
}

# has_systemd true|false: whether systemd seems to be installed, on any host that has its folder.
has_systemd() {
    local folder
    for folder in {,/usr}/lib/systemd; do
        [ -d "$folder" ] || continue
        mount -t tmpfs none "$folder"
        if "$1"; then touch "$folder/systemd"; fi
    done
}

# serve: offers /site over HTTP. The server logs each request before it answers, and ends with the machine.
serve() {
    busybox httpd -f -vv -p 127.0.0.1:8080 -h /site >>/tmp/requests 2>&1 &
    soon listens 8080
}

# run ARGUMENTS: calls ccm, and prints its events, its exit code, the marks, the requests and the files.
run() {
    local code=0 paths=(/etc /home /srv /root /var/packages '(' -name 'ccm*' ! -name '*.conf' -o -name systemd ')' -prune -o) folder
    echo "run $*"
    : >/tmp/marks
    : >/tmp/requests
    case $1 in apply | mesh) set -- "$@" --format json ;; esac
    umask "$mask"
    timeout -s KILL 120 env PATH=/tmp/init /tools/ccm "$@" >/tmp/out 2>/tmp/errors || code=$?
    umask 022
    [ "$1" != check ] || cat /tmp/out >>/tmp/errors
    sed -n 's/^{"protocol"/event &/p' /tmp/out
    sed 's/^/says /' /tmp/errors
    echo "exit $code"
    cat /tmp/marks
    sed -n 's/.* url:/request /p' /tmp/requests
    # Of systemd's files only drop-ins are compared, since the service of a trial is ccm's own state.
    for folder in /etc/systemd/system/*.d; do [ ! -d "$folder" ] || paths=("$folder" "${paths[@]}"); done
    find "${paths[@]}" -type f -printf '%p:%M %U %G, %s bytes\n' -o -printf '%p:%M %U %G %l\n'
    # Midnight may pass between the runs of the two binaries.
    find "${paths[@]}" -type f -exec grep -aH '' {} + | sed -E 's,^(/etc/shadow-?:[^:]*:[^:]*:)[0-9]{5}:,\1DAY:,'
}
run --version
