# Changes only the content of a user's file that has an ACL.
# Right: the ACL stays.
need setfacl
useradd app; install -m 600 -o app -g app <(echo old) /srv/token; quietly setfacl -m u:daemon:r /srv/token
manifest <<<'- file: [/srv/token: {content: new}]'
applies; stable; [ "$(runuser -u daemon cat /srv/token)" = new ] || fail "the ACL is gone"
