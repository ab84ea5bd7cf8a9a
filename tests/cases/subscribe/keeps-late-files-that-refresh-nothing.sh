# A file changes after two commands whose wildcard matches it. One command reboots, and the other allows the name.
# Right: neither runs, in this run or the next.
. "$LIB/first-change.sh"
mkdir /srv/app; touch /srv/app/main
site <<'END'
- file: [/srv/app/main: {ensure: present}]
- exec:
    - defaults: {refreshonly: true, subscribe: ["file#/srv/app/*"]}
    - touch /srv/allowed: {allow_warnings: [late-change]}
    - touch /srv/rebooted: {reboots: true}
- file: [/srv/app/note: {content: late}]
END
applies; stable; srv_has app first
