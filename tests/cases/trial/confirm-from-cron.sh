# cron was restarted from an ssh login, and has its variables. A job of it confirms a later trial.
# Right: the job is a caller without ssh.
need systemctl
manifest <<<'- file: [/srv/conf: {ensure: present, content: new}]'
cp /bin/sh crond
SSH_CONNECTION='192.0.2.1 50000 192.0.2.2 22' ./crond -c \
    "until [ -e go ]; do sleep 0.1; done; env -u SSH_CONNECTION ccm confirm >job.txt 2>&1; echo \$? >code" &
sleep 0.1; applies --confirm-within 10m m.yaml; touch go
within 10 test -s code && [ "$(cat code)" = 0 ] || fail "the job says: $(cat job.txt)"
