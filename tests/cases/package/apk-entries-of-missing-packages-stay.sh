# After a diskless boot, /etc/apk/world lists a package of the mirror and a file that was installed by hand. ccm installs a file, and is told to stop meanwhile.
# Right: both entries stay, with or without the signal, and the error names the interruption.
. "$LIB/package-mirror.sh"
check() {
    build main tool 1; use_mirror; plug; add tool; unplug
    build site own 1; quietly apk add --allow-untrusted --no-network "$file"
    cp /etc/apk/world before; rm /var/cache/apk/*
    for signal in 0 TERM; do
        cp before /etc/apk/world; : >/lib/apk/db/installed; rm -f /opt/{app,own,tool}
        SCRIPT="kill -s $signal \$(cat /case/pid)" build site app 1; wants "$(from_file app)"
        bash -c 'echo $$ >/case/pid; exec ccm apply m.yaml' >out.txt 2>&1
        come_from site app; has_modes 644 /etc/apk/world
        [ "$(grep -v '^app><' /etc/apk/world)" = "$(cat before)" ] || fail "the world is $(cat /etc/apk/world)"
    done
    says 'this run was interrupted'
}
with apk
