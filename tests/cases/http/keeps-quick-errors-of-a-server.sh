# A day after the boot, the site's server is down. Just after a boot, it answers 404.
# Right: both runs end with exit 1 within half a minute.
. "$LIB/late-server.sh"
ends 1 booted 86400 timeout 30 ccm apply http://127.0.0.1:8080/site.tgz
manifest <<<'- file: [/srv/ready: {content: "yes"}]'; serve_after 0
listens 8080
ends 1 booted 20 timeout 30 ccm apply http://127.0.0.1:8080/other.tgz; grep -q 404 out.txt || fail "404 is not named"
