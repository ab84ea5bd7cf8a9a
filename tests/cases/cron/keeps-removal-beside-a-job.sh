# A line is kept out of the file of a job.
mkdir -p /etc/cron.d; install /bin/true /usr/sbin/cron
manifest <<X
- cron: [j: {schedule: "@daily", command: /bin/true}]
- line: [/etc/cron.d/j: {ensure: absent, pattern: "^MAILTO"}]
X
ends 0 ccm check --deny-warnings m.yaml; applies; stable
