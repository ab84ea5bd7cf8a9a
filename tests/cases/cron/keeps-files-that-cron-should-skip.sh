# Writes a right script and a right job, a hidden note, and switches two jobs of packages off.
# Right: the run succeeds.
need cron; install /bin/true /etc/cron.daily/locate
manifest <<'END'
- file:
    - /etc/cron.daily/backup: {mode: "0755", content: "#!/bin/sh\ntrue\n"}
    - /etc/cron.d/backup: {content: "0 3 * * * root true\n"}
    - /etc/cron.daily/.note: {content: managed}
    - /etc/cron.daily/locate: {ensure: present, mode: "0644"}
    - /etc/cron.d/mdadm: {content: "# switched off"}
END
applies; stable
run-parts --test /etc/cron.daily | grep -q /backup || fail "the script is missing"
