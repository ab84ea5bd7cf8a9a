# Writes cron.allow, a script in a folder that run-parts never reads, a list beside a daily script, and a script that is switched off.
# Right: the run succeeds.
need cron
manifest <<'END'
- file:
    - /etc/cron.allow: {content: root}
    - /etc/cron.scripts/backup.sh: {parents: true, mode: "0755", content: "#!/bin/sh\ntrue\n"}
    - /etc/cron.daily/backup.exclude: {content: "/tmp\n"}
    - /etc/cron.daily/backup: {mode: "0644", content: "#!/bin/sh\ntrue\n"}
END
applies; stable
