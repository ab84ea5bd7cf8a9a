# A disk is mounted below a home, and then the account is made. Other homes belong to root on purpose, or get their owner later.
# Right: the user gets the home that the mount has made. A plain warning names only an older home in which the new user cannot write.
. "$LIB/slips.sh"
. "$LIB/strict.sh"
mkdir -p /srv/drop /srv/sftp /var/backups /home/later; strict <<'END'
- user:
    - drop: {home: /srv/drop, create_home: false}
    - saver: {system: true, locked: true, home: /var/backups}
    - sftp: {home: /srv/sftp/}
    - later: {}
    - ann: {}
- file:
    - /srv/sftp: {ensure: directory, owner: root}
    - /home/later: {ensure: directory, owner: later}
    - /home/ann/.local/bin: {ensure: directory, parents: true, owner: ann}
- link:
    - /home/ann/.local/bin/list: {target: /bin/ls, parents: true}
    - /opt/new/bin/list: {target: /bin/ls, parents: true}
END
applies; unwarned; stable
strict <<'END'
- mount: [/home/media/films: {device: tmpfs, fstype: tmpfs}]
- user: [media: {}]
END
applies; unwarned; has_owner /home/media media
mkdir /home/old; strict <<<'- user: [old: {}]'
applies; warned 'old cannot write in /home/old'; warned '[foreign-home]'
[ "$(stat -c %U /srv/drop /var/backups /opt/new /home/old /home/media/films | sort -u)" = root ] || fail "an owner has changed"
mkdir /home/guest; strict <<<'- user: [guest: {allow_warnings: [foreign-home]}]'
applies; unwarned
