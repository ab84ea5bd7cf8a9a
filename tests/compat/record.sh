#!/usr/bin/env bash
# record.sh CCM VERSION [COMMIT]: records what a released binary stores and prints, in the folder VERSION.
# It adds the names of the binary's interface to names.txt.
# The examples that keep records come from COMMIT, by default the tag of the version.
# Needs root, age, busybox, debconf, git, nats-server, openssl and strace. Run it once for each release, and add the version to main.rs.
set -euo pipefail
here=$(dirname "$(realpath "$0")")
ccm=$(realpath "$1")
to=$here/$2
commit=$(git -C "$here" rev-parse --verify "${3:-v$2}")
mkdir "$to"
# A trial refuses a state directory in RAM.
top=$(mktemp -d -p /var/tmp)
trap 'rm -rf "$top"' EXIT
packed=$top/packed
mkdir -p "$packed"/{machine,states}
# on NAME SCRIPT: runs a script on a machine, which is empty at first.
on() { mkdir -p "$top/$1" && chmod 755 "$top/$1" && bash "$here/machine.sh" "$top/$1" "$ccm" "$2"; }

git -C "$here/../.." archive "$commit:examples" roles/{compose,git,ufw} stick/ccm-stick | tar -x --no-same-permissions -C "$to"
# Which names share a row of the reference may change. Each also has a line of its own.
bash "$here/names.sh" "$ccm" | grep -v ', ' >"$top/names"
LC_ALL=C sort -u -o "$here/names.txt" "$here/names.txt" "$top/names"
on machine '. /compat/store.sh'
cp -R "$top"/machine/{etc,srv,var} "$packed/machine"
on machine '. /compat/print.sh'
cp -R "$top/machine/printed" "$to"
for state in journals running undoing trial-{systemd,openrc,procd,sysv,busybox,runit} agent-{undone,trial} archives job router fleet \
    network steps aborted refreshes-{all,last} answers runlevels roles-{all,last,skipped} etc-{undo,stays,cut} \
    cron owed secrets-{kept,killed} accounts commands script-{systemd,procd,busybox} repository \
    redacted image-{plain,reproducible} fresh_start renamed wireguard submodule \
    waiting-{ordered,owed} reboot_loop partial-{open,kept,closed} large captured patterns staged compose \
    built not_booted-{plain,reproducible} refused_download read_only_download unfit_archive captured_keys chunks \
    allowed stick-{applied,failed} \
    last_runs bundle_on_trial bundle_in_ram signed_address archive_owner late profile daily_fetch lbu openwrt-{firewall,peers} \
    sites subscribers dropped_server copied_tree site_inputs retirement mesh_blocks-{roster,signed} \
    overlay unchanged_lists open_scaffold secret_session second_turn wrapper-{started,booting} job_path; do
    on "$state" "release=$2; for file in /compat/states{,_*}.sh; do . \$file; done; ${state/-/ }"
    mkdir "$packed/states/$state"
    cp -R "$top/$state"/{etc,srv,var} "$packed/states/$state"
done
# The tests expect what Git would keep: no empty directories, and only the modes 644 and 755.
find "$to" "$packed" -type d -empty -delete
chmod -R a+rX "$to"
tar -c -C "$packed" --sort=name --mtime=@0 --owner=0 --group=0 --numeric-owner --mode=a=rX,u+w machine states |
    gzip -9n >"$to/machines.tar.gz"
