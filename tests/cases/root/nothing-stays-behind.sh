# A run succeeds, fails, is interrupted or is killed, after a command has started a daemon, mounted and set the name.
# Right: the exit code of a plain run; the running machine and the disk are as before, and the disk can be unmounted.
# Evidence: docs/rescue.md, docs/reference/exit-codes.md
# Tier: slow
need busybox
manifest <<'EOF'
- exec:
    - meddle:
        provider: shell
        command: >-
          mount -t tmpfs none /mnt; hostname changed; echo 33 >/proc/sys/net/ipv4/ip_default_ttl;
          setsid sleep 9999 </dev/null >/dev/null 2>&1 &
    - end: {provider: shell, command: "echo >/etc/begun; {{ Facts.last }}"}
EOF
machine() { uname -n; cat /proc/self/mounts /proc/sys/net/ipv4/ip_default_ttl; }
# The processes with a command line, which zombies lack. This starts none itself.
processes() { local entry; for entry in /proc/[0-9]*; do ! read -rd '' _ <$entry/cmdline || echo $entry; done 2>/dev/null >$1; }
same_processes() { processes now.txt; cmp -s before.txt now.txt; }
# Each job gets a process group, and does not ignore INT.
set -m
# ends CODE LAST-COMMAND [SIGNAL [-]]: with -, the signal goes to the group.
ends() {
    local before files
    before=$(machine)
    mkdir -p disk && mount -t tmpfs -o mode=755 none disk && busybox_system disk && mkdir disk/mnt
    files=$(find disk | sort)
    processes before.txt
    ccm apply --root disk --fact "last=$2" m.yaml >out.txt 2>&1 &
    within 20 rm disk/etc/begun 2>/dev/null || fail "$*: the command has not begun: $(cat out.txt)"
    [ -z "$3" ] || kill -$3 -- $4$!
    wait $!
    [ $? = $1 ] || fail "$*: another exit code: $(cat out.txt)"
    # Only after KILL nobody waits for the end.
    [ "$3" != KILL ] || within 20 same_processes
    same_processes || fail "$*: a process stays"
    [ "$(find disk | sort)" = "$files" ] || fail "$*: left on the disk: $(find disk | grep -vxF "$files")"
    umount disk || fail "$*: the disk is still in use"
    [ "$(machine)" = "$before" ] || fail "$*: the running machine was changed"
}
ends 0 true
ends 4 false
for whom in "" -; do
    ends 130 "sleep 9999" INT $whom
    ends 143 "sleep 9999" TERM $whom
    ends 137 "sleep 9999" KILL $whom
done
