# All accounts are local, but nsswitch.conf names systemd, as on Debian. Removed users have left files.
# Right: a converged run starts no program.
need strace cron
sed -i -E 's/^(passwd|group):.*/\1: files systemd/' /etc/nsswitch.conf
install -d -o 4711 -g 4711 /home/gone /srv/left; install -d -o daemon /home/shared; : >/var/spool/cron/crontabs/gone
manifest <<'END'
- group: [media: {members: [app, remote]}, gone: {ensure: absent}]
- user: [app: {groups: [media]}, gone: {ensure: absent}]
- file: [/home/app/a: {content: a, owner: app, group: media}, /srv/left: {ensure: directory}, /srv/b: {ensure: absent, owner: gone}]
- archive: [/srv/a.tgz: {ensure: absent, url: "http://127.0.0.1/a.tgz", owner: gone, group: gone}]
- line: [/home/shared/missing: {ensure: absent, line: a}]
- cron: [new: {schedule: "@daily", command: /bin/true, user: app}, old: {ensure: absent, user: gone}]
- exec: [once: {command: /bin/true, user: app, creates: /srv/left}]
END
applies; stable
ends 0 strace -f -qq -e trace=execve -e signal=none -o started.txt ccm apply m.yaml
has_text <(sed 1d started.txt) ''
