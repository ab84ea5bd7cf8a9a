# Commands with special characters, and schedules that one of the daemons misreads.
# Right: Debian's cron and the crond of BusyBox run each command as the shell does.
# Evidence: crontab(5); BusyBox, miscutils/crond.c. Debian has that crond in busybox-static.
# Tier: slow
need cron crontab busybox
busybox --list | grep -qx crond || need busybox-static
cat >commands <<'EOF'
printf '%s\n' 'to #ops' "100%" $# # a comment
printf '%s\n' 'a\\b' 'c\d' 'e\\%f' "it's"
printf '%s\n' büro x\\
EOF
jobs_for() {
    mkdir "/srv/$1"
    for n in 1 2 3; do
        printf -- '- cron:\n    name: %s\n    schedule: 0/1 5-4 * february-january 1-7\n    command: |\n      exec >/srv/%s; %s\n' \
            "$1$n" "$1/$n" "$(sed -n ${n}p commands)"
    done | manifest
    applies; stable
}
rm -f /etc/cron.d/* /etc/crontab
printf '# by hand\n@daily root true' >/etc/cron.d/debian2
jobs_for debian; cron
long() { ccm ensure cron long --schedule @yearly --command "$(printf "%0$1d" 0)" >out.txt 2>&1; }
long 998 && exits 4 long 999 || fail "the limit of a command is not 998 bytes: $(cat out.txt)"

rm /usr/sbin/cron; cp "$(command -v busybox)" crond; install crond /bin/busybox; ln -s /bin/busybox /usr/sbin/crond
mkdir /etc/crontabs; printf '# b\xfcro\n' | tee old >/etc/crontabs/root; chown daemon /etc/crontabs/root
jobs_for busybox
head -1 /etc/crontabs/root | cmp -s - old || fail "a comment in Latin-1 is damaged"
# Neither word may stop the daemon.
for word in daily reboot; do ccm ensure cron $word --schedule @$word --command true >/dev/null 2>&1; done
crond -c /etc/crontabs -L "$PWD/crond.log"

for n in 1 2 3; do
    sh -c "$(sed -n ${n}p commands)" >wanted
    for daemon in debian busybox; do
        within 75 cmp -s wanted /srv/$daemon/$n || fail "$daemon, command $n: $(cat /srv/$daemon/$n)"
    done
done
! grep 'parse error' crond.log || fail "crond cannot read a schedule"
