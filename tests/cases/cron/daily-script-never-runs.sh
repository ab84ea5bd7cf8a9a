# Puts backup.sh into /etc/cron.daily, and a script without a mode. Debian's run-parts skips both.
# Right: each resource fails, and the script runs once the user has followed the message.
need cron
rm -f /etc/cron.daily/*
script() { manifest <<<"- file: [/etc/cron.daily/$1: {content: \"#!/bin/sh\necho done\n\"$2}]"; }
script backup.sh ', mode: "0755"'; refuses 4 'rename it' m.yaml
script backup; refuses 4 'not executable' m.yaml
[ -z "$(run-parts /etc/cron.daily)" ] || fail "run-parts starts a script that ccm refuses"
script backup ', mode: "0755"'; applies
has_text <(run-parts /etc/cron.daily) 'done'
# These are skipped on purpose, or run in another way.
script backup.dpkg-dist; applies
echo '@daily root /etc/cron.daily/called.sh' >>/etc/crontab; script called.sh ', mode: "0755"'; applies
