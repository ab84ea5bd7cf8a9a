# Targets for --host, each with a real sshd.

# The time of a trial that must run out. ccm gives each login a quarter of that time, and at most 10 seconds.
SHORT_TRIAL=40s

# target NAME PORT [LINE OF sshd_config...]: a machine that `ssh NAME` reaches. It has its own name, /srv, /tmp and /run,
# no ccm, no sftp, and of all programs only a few of BusyBox in its PATH. $SETUP runs on it first.
# /opt/log/NAME has a line for each login, and the commands that came with it. slow-line.sh sets $BOARD_ADDRESS and $BEHIND_LINE.
target() {
    need sshd ssh ssh-keygen busybox nsenter strip
    if [ ! -e /opt/log ]; then
        mkdir -p /opt/{log,box,laptop,binaries} ~/.ssh && chmod 1777 /opt/log && chmod 700 ~ ~/.ssh
        for name in sh head cat uname id mkdir chmod mv rm ls test gunzip sha256sum; do ln -s "$(command -v busybox)" "/opt/box/$name"; done
        ln -s /usr/bin/systemctl /opt/box/   # so that a trial finds an init system for its hook
        mv /usr/local/bin/ccm /opt/laptop/ && PATH=/opt/laptop:$PATH && hash -r
        # A static ccm sends itself. Any other build is sent from this folder, without its symbols.
        export CCM_BINARIES=/opt/binaries
        build=$CCM_BINARIES/ccm-$(ccm --version)-$(uname -m)-unknown-linux-musl
        strip -o "$build" /opt/laptop/ccm
        rm -f ~/.ssh/* ~/.bashrc && ssh-keygen -A >/dev/null && ssh-keygen -q -t ed25519 -N '' -f ~/.ssh/id_ed25519
        cp ~/.ssh/id_ed25519.pub ~/.ssh/authorized_keys && usermod -p '*' -s /bin/sh root
    fi
    install -m 666 /dev/null "/opt/log/$1"
    printf '%s\n' "ListenAddress ${BOARD_ADDRESS:-127.0.0.1}:$2" 'PidFile /run/sshd.pid' 'PasswordAuthentication no' "${@:3}" \
        "ForceCommand printf '%s\n' \"\$SSH_ORIGINAL_COMMAND\" >>/opt/log/$1; ${BANNER:-}PATH=/opt/box exec /opt/box/sh -c \"\$SSH_ORIGINAL_COMMAND\"" >"/etc/ssh/$1.conf"
    ${BEHIND_LINE:-} unshare --mount --uts sh -ec "cd /; hostname $1; for dir in /srv /tmp /run /case /opt/laptop; do mount -t tmpfs none \$dir; done
        chmod 755 /srv /run; mkdir /run/sshd; ${SETUP:-true}; exec /usr/sbin/sshd -D -f /etc/ssh/$1.conf -E /opt/log/$1" &
    echo $! >/opt/log/$1.pid
    printf 'Host %s\n  HostName %s\n  Port %s\n  HostKeyAlias target\n' "$1" "${BOARD_ADDRESS:-127.0.0.1}" "$2" >>~/.ssh/config
    echo "target $(cat /etc/ssh/ssh_host_ed25519_key.pub)" >~/.ssh/known_hosts
    within 10 ssh -o BatchMode=yes "$1" test 1 2>/dev/null || fail "setup: no login at $1"
    : >/opt/log/$1
}
# no_penalties: prints the line of sshd_config that turns off the bans of OpenSSH 9.8 and later.
no_penalties() { ! ssh -V 2>&1 | grep -qE '^OpenSSH_(9\.[89]|[0-9]{2})' || echo 'PerSourcePenalties no'; }
# on NAME COMMAND...: runs a command there, without ssh.
on() { nsenter -m -u -t "$(cat /opt/log/$1.pid)" "${@:2}"; }
logins() { grep -c '^Accepted' /opt/log/$1; }
# share_connections: as many users have it in ~/.ssh/config.
share_connections() { printf 'Host *\n  ControlMaster auto\n  ControlPath /run/ssh-%%n\n  ControlPersist 100\n' >>~/.ssh/config; }
# installed: the targets have this ccm in their PATH, so none is sent.
installed() { ln -s "$build" /opt/box/ccm; }
# The original sudo, for a setting that sudo-rs lacks. It has another name where sudo-rs is the usual one.
ORIGINAL_SUDO=$(command -v sudo.ws || command -v sudo)
# uses_sudo PATH: this is the sudo of the targets.
uses_sudo() { ln -sf "$1" /opt/box/sudo; }
# terminals: lets programs create terminals.
terminals() { mkdir /dev/pts; mount -t devpts -o newinstance,ptmxmode=666 none /dev/pts; ln -s pts/ptmx /dev/ptmx; mknod -m 666 /dev/tty c 5 0; }
# wrapper: writes ./via, a script for --ssh.
wrapper() { printf '#!/bin/sh\n/usr/bin/ssh %s "$@"\n' "$*" >via; chmod +x via; }
# says TEXT: the output of the last command must have that text.
says() { grep -qF -- "$1" out.txt || fail "no '$1' in: $(tail -2 out.txt)"; }
# one_line CODE TEXT [ARGUMENTS]: as `refuses`, and nothing else is printed.
one_line() { refuses "$@"; [ "$(wc -l <out.txt)" = 1 ] || fail "more than a line: $(cat out.txt)"; }
# copies NAME: the copies of ccm that a machine keeps in RAM.
copies() { on "$1" find /tmp /run -type f -size +500k; }
# sites NAME: the sites that lie on a machine.
sites() { on "$1" find /tmp /run /var/tmp -name 'ccm-unpacked-*'; }
# no_sites NAME: whether it has none.
no_sites() { [ -z "$(sites "$1")" ]; }
