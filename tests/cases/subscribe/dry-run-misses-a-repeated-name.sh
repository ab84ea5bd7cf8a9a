# A file changes before its subscriber, and again after it.
# Right: a dry run shows both turns of the subscriber, as the real run does.
for to in /srv/app.conf '/srv/*'; do
    rm -f /srv/app.conf
    manifest <<END
- file: [/srv/app.conf: {content: x}]
- exec: [/bin/true: {refreshonly: true, subscribe: ['file#$to']}]
- file: [/srv/app.conf: {ensure: present, mode: '0600'}]
END
    applies --noop m.yaml; grep -c 'exec#/bin/true' out.txt >turns.txt; has_text turns.txt 2
    applies; grep -c 'exec#/bin/true' out.txt >turns.txt; has_text turns.txt 2
done
