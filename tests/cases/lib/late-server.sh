# A machine that fetches its site from a web server soon after its boot.
need python3
# runcmd: runcmd.sh is the script that cloud-init makes of the manual's first `runcmd`, for the server of serve_after.
runcmd() {
    awk '/^runcmd:/ {on = 1; next} on && /^```/ {exit} on' /checkout/docs/offline.md |
        sed -E 's/^ *- (\|$)?//; s#https://[^ ]*site\.tgz#http://127.0.0.1:8080/site.tgz#' >runcmd.sh
    grep -q 127.0.0.1 runcmd.sh || fail "the manual has no such recipe"
}
# serve_after SECONDS: packs m.yaml as site.tgz, which a web server on port 8080 offers after that time.
serve_after() {
    mkdir site; cp m.yaml site/manifest.yaml; tar czf site.tgz site
    { sleep "$1"; exec python3 -m http.server -b 127.0.0.1 8080; } >/dev/null 2>&1 &
}
# booted SECONDS COMMAND...: runs the command as if the machine had booted so long ago.
booted() { unshare --time --fork --boottime=$(($1 - $(cut -d. -f1 /proc/uptime))) "${@:2}"; }
