# A fleet whose machines have real init systems, set up with the files of docs/upgrading.md.
. "$LIB/mesh.sh"
. "$LIB/systemd.sh"
. "$LIB/timer.sh"
need busybox nsenter
server; mkdir -p www modules/ccm /run/machines
busybox httpd -p 127.0.0.1:8080 -h www
ccm bundle keygen -s fleet.key -p /etc/choria/ccm/keys/fleet.pub >/dev/null
block() { sed -n "\\|^\`\`\`$1\$|,\\|^\`\`\`\$|{/^\`\`\`/d;p}" /checkout/docs/upgrading{-old,}.md; }
block 'yaml /etc/choria/ccm/agent.yaml' | sed 's/: 2m/: 15s/' >/etc/choria/ccm/agent.yaml
# A ccm that is built for tests is large.
echo 'max_size: 200M' >/etc/choria/ccm/undo.yaml
# The programs that can be rolled out. `broken` passes `validate`, and its agent does not start.
cp /usr/local/bin/ccm old; cp old new; echo new >>new
cp old foreign; printf '\x2b' | dd of=foreign bs=1 seek=18 conv=notrunc status=none
printf '#!/bin/sh\n[ "$*" != agent ]\n' >broken

# offers FILE: writes the module of the page for this program.
offers() {
    cp "$1" "www/$1"
    block 'yaml modules/ccm/module.yaml' | sed -E "s|https://.*|http://127.0.0.1:8080/$1|; s/0{64}/$(sha256sum <"$1" | cut -c1-64)/" >modules/ccm/module.yaml
}
# rolls_out CODE [WAIT]: the command of the page must end with this code.
rolls_out() { ends "$1" sh -c "$(block 'sh upgrade' | sed "s/5m/${2:-5m}/; s/1m/1s/")"; }

# boot NAME COMMAND: runs the first process of a machine, with its own name, /etc, /usr/bin, /var and /run.
boot() {
    echo "hostname $1; mount -o bind,ro /proc/sys /proc/sys" >"$1.sh"
    for folder in /etc /usr/bin /var; do
        mkdir -p "/run/machines/$1$folder"/{upper,work}
        echo "mount -t overlay overlay -o lowerdir=$folder,upperdir=/run/machines/$1$folder/upper,workdir=/run/machines/$1$folder/work $folder" >>"$1.sh"
    done
    echo "echo $1 >/etc/hostname; mount -t tmpfs -o mode=755 none /run; $2" >>"$1.sh"
    (
        [ -z "$group" ] || { mkdir "$group/$1"; echo $BASHPID >"$group/$1/cgroup.procs"; }
        container=case exec unshare --uts --cgroup --pid --fork --kill-child --mount-proc sh -e "$1.sh"
    ) >"$1.log" 2>&1 &
    echo $! >"$1.pid"; disown
}
on() { nsenter -t "$(pgrep -P "$(cat "$1.pid")")" -m -p -u "${@:2}"; }

# fleet INIT NAME...: boots the machines with the program `old`, and waits until they are current.
fleet() {
    install old /usr/bin/ccm
    { echo machines:; printf '  %s: {modules: [ccm]}\n' "${@:2}"; } >mesh.yaml
    offers old; publish --key fleet.key || fail "set-up: $(cat out.txt)"
    "prepare_$1"
    for name in "${@:2}"; do boot "$name" "$first"; done
    within 60 status || fail "set-up: $(cat out.txt ./*.log)"
}
prepare_systemd() {
    empty_systemd timers
    cp /checkout/examples/agent/ccm-agent.service /lib/systemd/system/
    mkdir /lib/systemd/system/multi-user.target.wants; ln -s ../ccm-agent.service /lib/systemd/system/multi-user.target.wants/
    trap 'kill -9 $(cat ./*.pid); PATIENCE=25 within 5 find "$group" -depth -type d -delete 2>/dev/null' EXIT
    first='umount /sys/fs/cgroup; mount -t cgroup2 none /sys/fs/cgroup
        exec /lib/systemd/systemd --unit=multi-user.target --log-target=null --default-standard-output=null'
}
prepare_runit() {
    need sv runsvdir svlogd
    rm -rf /usr/bin/systemctl /etc/service /etc/sv
    mkdir /etc/sv; cp -r /checkout/examples/agent/runit /etc/sv/ccm-agent
    mkdir /etc/service; ln -s /etc/sv/ccm-agent /etc/service/
    first='runsvdir /etc/service & wait'
}

# has FILE NAME...: these machines have that program, and an agent that runs it.
has() {
    local name agent
    for name in "${@:2}"; do
        agent=$(on "$name" pgrep -ofx '/usr/bin/ccm agent') || fail "$name has no agent"
        on "$name" cmp -s "/case/$1" /usr/bin/ccm || fail "$name does not have the file $1"
        on "$name" cmp -s "/case/$1" "/proc/$agent/exe" || fail "the agent of $name is not $1"
    done
}

# upgrades_on_trial: the first two rows of the page's table, and then an upgrade that works.
upgrades_on_trial() {
    offers foreign; rolls_out 1; shows 'a undone: .*another processor'; shows '1 failed, 2 not published'; has old a b c
    offers broken; rolls_out 1; shows 'a undone: it was not confirmed'; shows '1 failed, 2 not published'; has old a b c
    hold_timers
    offers new; rolls_out 0; shows 'batch 3 of 3: 3 of 3 current, 0 failed'; has new a b c
}
# goes_back_by COMMAND: this command restarts the agent, and not a `service`.
goes_back_by() {
    offers broken; sed -i '/- service:/,$d' modules/ccm/module.yaml
    echo "  - exec: {name: $1, refreshonly: true, subscribe: ['file#/usr/bin/ccm']}" >>modules/ccm/module.yaml
    rolls_out 1; shows 'a undone: it was not confirmed'; has old a b
}
# upgrades_without_trial: an upgrade that works, and then the last row of that table.
upgrades_without_trial() {
    offers new; rolls_out 0; shows 'batch 3 of 3: 3 of 3 current, 0 failed'; has new a b c
    offers broken; rolls_out 1 15s; shows 'a pending when the wait timed out'; shows '1 failed, 2 not published'; has new b c
    within 15 on a cmp -s /case/broken /usr/bin/ccm || fail "set-up: a has not got the file"
}
