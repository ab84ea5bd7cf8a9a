# `crontab -e` or Ansible has put a job into a crontab. A manifest has the same job, which goes to /etc/cron.d.
# Right: that crontab stays, and each run warns, also with strict. Another user, command or schedule is another job.
# Tier: slow
. "$LIB/slips.sh"
need cron crontab setpriv
job() { manifest <<<"- cron: [backup: {$1}]"; echo '  strict: true' >>m.yaml; }
# twice PATH: the dry run and the run name that crontab, and leave it alone.
twice() { cp "$1" before; warns "crontab $1 " --noop m.yaml; warns "crontab $1 "; cmp -s before "$1" || fail "$1 has changed"; }
spool=/var/spool/cron/crontabs

job 'schedule: "30 2 * * *", command: /usr/bin/backup'
printf '%s\n' '#Ansible: backup' '30 2 * * * /usr/bin/backup' | quietly crontab -
twice $spool/root; stable; has "crontab $spool/root "
has_text /etc/cron.d/backup '30 2 * * * root /usr/bin/backup'
# Only root can read the spool.
chmod 755 .; mkdir -m 777 home
ends 0 setpriv --reuid 65534 --regid 65534 --clear-groups env HOME="$PWD/home" XDG_RUNTIME_DIR="$PWD/home" ccm apply --noop m.yaml
lacks crontab

job 'schedule: "0 0 * * *", command: "backup --to /srv/$(date +%F)", user: daemon'
printf ' @daily\tbackup  --to /srv/$(date +\\%%F)  # nightly\n' | quietly crontab -u daemon -
twice $spool/daemon
quietly crontab -u daemon -r
printf '%s\n' '@daily backup --to /srv/$(date +\%F)' | quietly crontab -; silent
job "schedule: '30 2 * * 1-5', command: \"echo 'a b'\""
printf '%s\n' "#30 2 * * 1-5 echo 'a b'" "30 2 * * 1-5 echo 'a  b'" "30 2 * * 1-6 echo 'a b'" "30 2 * * 1-5 echo 'a b' c" | quietly crontab -; silent

# The system's crontabs name the user. cron ignores a file with a dot in its name.
line="30 02 * * mon-fri root echo 'a b'"
echo "$line" >/etc/cron.d/old.dpkg-old; echo "${line/root/daemon}" >/etc/cron.d/other; silent
echo "$line" >/etc/cron.d/old; twice /etc/cron.d/old
echo "$line" >>/etc/crontab; rm /etc/cron.d/old; twice /etc/crontab; sed -i '$d' /etc/crontab
# Two jobs of one manifest are meant.
manifest <<<'- cron: [one: {schedule: "@hourly", command: work}, two: {schedule: "@hourly", command: work}]'
applies; silent

# Fedora's spool, in an image.
busybox_system image; mkdir -p image/{etc/cron.d,var/spool/cron,usr/sbin}; cp /bin/true image/usr/sbin/crond
echo '@hourly work' >image/var/spool/cron/root
warns 'crontab /var/spool/cron/root ' --root image m.yaml
