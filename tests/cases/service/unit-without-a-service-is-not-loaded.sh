# A manifest changes the drop-in of a running unit, and has no `service`.
# Right: systemd has read the drop-in, so the next start uses it.
. "$LIB/app-unit.sh"
boot_systemd
app_unit >/lib/systemd/system/app.service; quietly systemctl start app
manifest <<<'- file: [/etc/systemd/system/app.service.d/site.conf: {content: "[Service]\nEnvironment=WORKERS=4\n", parents: true}]'
applies; has_text <(systemctl show -P Environment app) WORKERS=4

# An archive in /usr/local causes a reload only if it may have brought a unit.
need strace
reloads() {
    tar czf "$1.tgz" -C tree .
    manifest <<<"- archive: [/srv/$1.tgz: {url: $PWD/$1.tgz, extract_parent: /usr/local, creates: /usr/local/bin/$1}]"
    ends 0 inside strace -f -qq -e trace=execve -o calls.txt ccm apply m.yaml; grep -q daemon-reload calls.txt
}
mkdir -p tree/bin; touch tree/bin/tool; exits 1 reloads tool || fail "a reload without a unit"
mkdir -p tree/lib/systemd/system; touch tree/bin/web; app_unit >tree/lib/systemd/system/web.service
reloads web || fail "no reload for an unpacked unit"
