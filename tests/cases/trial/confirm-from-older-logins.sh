# Logins over OpenSSH and Dropbear that were open before the last change of a trial try to confirm it.
# Right: each is refused, also under su, in tmux and over a shared connection. --force and a new login count.
# Evidence: ssh_config(5), ControlMaster
# Tier: slow
need sshd ssh ssh-keygen dropbear dropbearkey tmux su systemctl
for name in key host; do ssh-keygen -q -t ed25519 -N '' -f $name; done
dropbearkey -t ed25519 -f bear >/dev/null 2>&1
install -D -m 600 key.pub /root/.ssh/authorized_keys; usermod -p '*' root
mkdir -p /run/sshd /dev/pts && mount -t devpts -o newinstance none /dev/pts && ln -s pts/ptmx /dev/ptmx
"$(command -v sshd)" -f /dev/null -h /case/host -o ListenAddress=127.0.0.1:22 -o LogLevel=QUIET
dropbear -r /case/bear -p 127.0.0.1:23 -P /case/bear.pid
login() { ssh -q -F /dev/null -i key -p "$port" -o BatchMode=yes -o StrictHostKeyChecking=no -o UserKnownHostsFile=/dev/null root@127.0.0.1 "$@" </dev/null; }
is_refused() { ends 1 login -S "$@"; grep -q 'began before the last change' out.txt || fail "port $port, $*: $(cat out.txt)"; }
ccm=$(command -v ccm)
for port in 22 23; do
    within 10 login true || fail "setup: no login on port $port"
    login -fNM -S "early$port"
    login -S "early$port" "tmux -L $port new -d"
    manifest <<END
- exec: ["sh -c 'touch /case/half; until rm /case/go; do sleep 0.1; done'": {undo: "true"}]
- file: [/srv/conf: {ensure: present, content: "$port"}]
END
    ccm apply --confirm-within 10m m.yaml >trial.txt 2>&1 &
    within 20 rm half 2>/dev/null && login -fNM -S "half$port" && sleep 0.1 && touch go && wait $! || fail "setup: $(cat trial.txt)"
    grep -q 'confirm in a new login' trial.txt || fail "the trial does not say how to confirm it"
    is_refused "early$port" "$ccm confirm"
    is_refused "half$port" "$ccm confirm"
    is_refused "early$port" "su - root -c '$ccm confirm'"
    is_refused "early$port" "tmux -L $port new-window '$ccm confirm >/case/tmux$port 2>&1; tmux wait -S end' \; wait end; cat /case/tmux$port; exit 1"
    ends 0 login "su - root -c '$ccm confirm'"
done
echo other >/srv/conf; touch go
applies --confirm-within 10m m.yaml
ends 0 login -S early23 "$ccm confirm --force"
