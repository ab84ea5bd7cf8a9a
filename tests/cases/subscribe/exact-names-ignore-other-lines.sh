# One command follows only the creation of a file, one follows one label, and one follows another folder.
# Right: another line of that file refreshes none of them.
. "$LIB/counted.sh"
mkdir -p /srv/app /srv/app2; echo a=1 | tee /srv/app/x.conf >/srv/app2/x.conf
strict <<'END'
- file:
    - /srv/app2/x.conf: {content: "a=1\n", replace: false}
    - /srv/app/x.conf: {content: "a=1\n"}
- line:
    - first: {path: /srv/app2/x.conf, line: a=1}
    - second: {path: /srv/app2/x.conf, line: b=2}
- exec:
    - defaults: {refreshonly: true, command: touch /srv/refreshed}
    - created: {subscribe: ["file#/srv/app2/x.conf"]}
    - label: {subscribe: ["line#first"]}
    - folder: {subscribe: ["file#/srv/app/*"]}
END
applies; stable
has_text /srv/app2/x.conf $'a=1\nb=2'
[ ! -e /srv/refreshed ] || fail "a command was refreshed"
