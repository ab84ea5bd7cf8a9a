# `cargo xtask bench --first-run` runs this as a case. README.md has the method.
# Each line of /files/plan names a site and a tool. They get a new disk, and two runs: /files/SITE/first and /files/SITE/update.
# Each run adds a line to /files/samples: site, run, tool, and then flushes, writes, sectors, and user, system and wall seconds.
. "$LIB/ext4.sh"
umask 022
# The copy of the machine is in RAM, but the wall times need an image on a real disk.
quietly mount -o remount,bind,rw /files
ln -s /files/card.img card.img
export CFENGINE_TEST_OVERRIDE_WORKDIR=/var/lib/cfengine

# new_disk: puts all that the tools write on a new ext4.
new_disk() {
    card
    # The loop device keeps the image open. Without a name, its copy of /etc/shadow ends with the mount.
    rm /files/card.img
    # The policy of CFEngine gives homes this mode.
    sed -i '/^HOME_MODE/d' /etc/login.defs; echo 'HOME_MODE 0700' >>/etc/login.defs
    # cf-agent checks a new policy with the cf-promises of its own folder.
    if command -v cf-promises >/dev/null; then
        install -d -m 700 /var/lib/cfengine/{,bin,inputs,modules,outputs,ppkeys,state}
        ln -s "$(command -v cf-promises)" /var/lib/cfengine/bin
    fi
}

# apply TOOL FOLDER
apply() {
    case $1 in
        ccm) ccm apply "$2/manifest.yaml" ;;
        'ccm --undoable') ccm apply --undoable "$2/manifest.yaml" ;;
        # Locks would skip a promise that was kept in the last minute, and cost more than its work.
        CFEngine) cf-agent --no-lock --file "$2/promises.cf" ;;
        rsync) rsync -a "$2/srv/" /srv ;;
    esac
}

# sample TOOL FOLDER: sets $figures to those of a run, until all is on the disk.
sample() {
    local counters before after TIMEFORMAT='%3U %3S %3R'
    counters=/sys/dev/block/$(mountpoint -d /disks/card)/stat
    rm -rf /run/reloaded; mkdir /run/reloaded
    sync -f /srv; read -ra before <"$counters"
    { time { apply "$@" >out.txt 2>&1 && sync -f /srv; }; } 2>times.txt || fail "$1 fails for $2: $(tail -n 2 out.txt)"
    read -ra after <"$counters"
    [ ${#after[@]} -gt 15 ] || fail "the counter of flushes needs Linux 5.5"
    figures="$((after[15] - before[15])) $((after[4] - before[4])) $((after[6] - before[6])) $(<times.txt)"
}

# listing FOLDER: prints the kind, mode, owner and content of all that is in a folder.
listing() { (cd "$1" && find . -mindepth 1 -printf '%p %y %m %U:%G %l\n' -type f -exec cksum {} + | sort); }
# others: prints what a site changes outside /srv. The tools mark a missing password differently.
others() {
    listing /home; ls /run/reloaded; find /var/lib -maxdepth 1 -name '*.done' | sort
    cat /etc/{hosts,passwd,group}; cut -d : -f 1 /etc/{shadow,gshadow}
}
# same WANTED GOT WHAT: the files must be equal.
same() { diff "$1" "$2" >diff.txt || fail "$3 has another result: $(grep -m 4 '^[<>]' diff.txt)"; }

while IFS=$'\t' read -r -u 3 site tool; do
    new_disk
    for run in first update; do
        sample "$tool" "/files/$site/$run"
        same <(listing "/files/$site/$run/srv") <(listing /srv) "$tool, $site, $run:"
        # The tool that comes first is the reference for the rest. rsync only copies /srv.
        [ -e "$site.$run" ] || others >"$site.$run"
        [ "$tool" = rsync ] || same "$site.$run" <(others) "$tool, $site, $run:"
        printf '%s\t%s\t%s\t%s\n' "$site" $run "$tool" "$figures" >>/files/samples
    done
    quietly umount /srv /home /etc /var/lib /disks/card
done 3</files/plan
