# A site upgrades all packages. A later manifest, which is on a web server, keeps the database at version 1.
# Right: version 2 is never installed.
. "$LIB/apt.sh"
need busybox
empty_apt; deb main db 1; publish main; quietly apt-get update; quietly apt-get install -y db
deb main db 2; publish main; quietly apt-get update; : >/var/log/dpkg.log
manifest db.yaml <<<'- package: [db: {ensure: "1"}]'
busybox httpd -f -vv -p 127.0.0.1:8080 -h "$PWD" 2>requests &
until (: </dev/tcp/127.0.0.1/8080) 2>/dev/null; do sleep 0.1; done
manifest <<'END'
- package: ["*": {ensure: latest}]
- apply: ["http://127.0.0.1:8080/db.yaml": {}]
END
applies
grep -q 'package#db' out.txt || fail "the child has not run"
! grep -q 'installed db:all 2' /var/log/dpkg.log || fail "the database was upgraded, and then downgraded"
[ "$(grep -c /db.yaml requests)" = 1 ] || fail "not fetched once: $(cat requests)"
