# For scripts on the LAN of a board that has just booted. `cargo xtask boards` sets $CHECKOUT, $BINARY and $SYSTEM.
. "$CHECKOUT/tests/cases/lib.sh"
EXAMPLES=$CHECKOUT/examples
export HOME=$PWD PATH=$PWD/bin:$PATH CCM_SSH='ssh -F ssh_config' CCM_NOTICE_AFTER=5s
mkdir bin; ln -s "$BINARY" bin/ccm
cp -r "$CHECKOUT/tests/system/boards/site" .
# The default key exchange takes seconds on an emulated processor.
printf '%s\n' 'HostName 192.168.1.1' 'User root' 'IdentityFile key' 'IdentityAgent none' 'UserKnownHostsFile known_hosts' \
    'StrictHostKeyChecking accept-new' 'KexAlgorithms curve25519-sha256' >ssh_config
trap 'jobs -p | xargs -r kill' EXIT

# on SCRIPT: runs a script on the board.
on() { $CCM_SSH -o BatchMode=yes -o ConnectTimeout=60 -o ServerAliveInterval=5 -o ServerAliveCountMax=12 board "$*"; }
# holds SCRIPT: the script must succeed on the board.
holds() { on "$*" >board.txt 2>&1 || fail "$* exits $?: $(cat board.txt)"; }
# awaits SCRIPT: waits until the script succeeds on the board, through any reboots.
awaits() { within 900 polls "$*" >board.txt 2>&1 || fail "never $*: $(tail board.txt)"; }
polls() { on "for try in \$(seq 20); do $1 && exit; sleep 2; done; false" || { sleep 3; false; }; }
says() { grep -qF -- "$1" out.txt || fail "no '$1' in: $(cat out.txt)"; }
# parts FUNCTION...: runs all of them, also after a failure, so that one boot shows every fault.
parts() {
    local part began code=0
    for part; do
        began=$SECONDS
        if ("$part"); then echo "$part: passed, $((SECONDS - began)) s"; else code=1; printf '\n%s\n' "$part: FAILED"; fi
    done
    return $code
}
has_boots() { holds 'wc -l </tree/boots'; has_text board.txt "$1"; }
# cut_power: returns at the end of the next boot.
cut_power() { touch cut; within 600 test ! -e cut || fail "no boot after the power cut"; awaits true; }

# install_site: copies the site to /etc/ccm.
install_site() { holds 'mkdir -p /etc/ccm && tar -xf - -C /etc/ccm && sync' < <(tar -c -C site .); }
# is_finished BOOTS: the board has the whole site after so many boots. Its fstab names the disk by the UUID that the image has.
is_finished() {
    local uuid; uuid=$(blkid -p -s UUID -o value "$SYSTEM.vda") || fail "the disk is blank"
    [ "$SYSTEM" = openwrt ] || holds "grep '^/dev/vda /srv/data ' /proc/mounts && grep '^UUID=$uuid.*/srv/data' /etc/fstab"
    holds 'echo $(cat /root/refreshes /srv/data/uuid)'; has_text board.txt "refreshed $uuid"
    has_boots "$1"
}

# enable_agent LINE...: the next boot starts an agent with this configuration.
enable_agent() {
    holds 'mkdir -p /etc/choria/ccm && cat >/etc/choria/ccm/agent.yaml' < <(printf '%s\n' "$@")
    case $SYSTEM in
        busybox) holds 'cat >>/etc/inittab' <"$EXAMPLES/agent/inittab" ;;
        debian) enable_unit "$EXAMPLES/agent/ccm-agent.service" ;;
        openwrt) holds 'cd /etc/init.d && cat >ccm-agent && chmod +x ccm-agent && ./ccm-agent enable' <"$EXAMPLES/agent/ccm-agent.procd" ;;
    esac
}
# enable_first_boot: the next boot applies /etc/ccm/site.yaml as the manual says. $DONE appears when that has succeeded.
enable_first_boot() {
    local line; line=$(grep -F /etc/ccm/done "$CHECKOUT/docs/reboots.md") DONE=/etc/ccm/done
    case $SYSTEM in
        busybox) holds 'cd /etc/init.d && cat >S99site && chmod +x S99site' < <(printf '%s\n' '#!/bin/sh' '[ "$1" = start ] || exit 0' "$line") ;;
        debian) enable_unit "$EXAMPLES/first-boot/ccm-first-boot.service"; DONE=/var/lib/ccm-first-boot.done ;;
    esac
}
enable_unit() { holds "cat >/etc/systemd/system/${1##*/} && systemctl enable --no-reload ${1##*/}" <"$1"; }
# enable_cloud_init FILE: the next boot runs cloud-init with this user data, which has the unit of examples/first-boot.
enable_cloud_init() { holds 'cat >/var/lib/cloud/seed/nocloud/user-data && rm /etc/cloud/cloud-init.disabled' <"$1"; DONE=/var/lib/ccm-first-boot.done; }
# switch_on: boots the board as a freshly written image.
switch_on() { holds ': >/tree/boots; sync'; cut_power; }

# A case for ARM starts its boards itself.
case $SYSTEM in arm | linux-*) ;; *) awaits true ;; esac
