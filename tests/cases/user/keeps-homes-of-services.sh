# Services have homes that belong to root, or that the run makes for a program. An account for sftp needs a home of root.
# One of them gets another number.
# Right: the run succeeds, and all these paths belong to root.
useradd -r -d /srv/www web; useradd -r -d / net; install -d -o web /srv/www
manifest <<'END'
- file:
    - /srv/www/cgi/run: {content: x, parents: true}
    - /opt/app/bin/app: {content: x, parents: true}
    - /home/drop: {ensure: directory, mode: "0755"}
- user: [app: {system: true, home: /opt/app}, drop: {}, net: {uid: 777}]
- file: [/home/drop/motd: {content: x}]
END
install -o net /dev/null /srv/of-net; old=$(id -u net)
applies; for path in /srv/www/cgi /srv/www/cgi/run /opt/app /opt/app/bin/app /home/drop /home/drop/motd /; do has_owner $path root; done
[ "$(stat -c %u /srv/of-net)" = "$old" ] || fail "the whole disk was taken for a home"
