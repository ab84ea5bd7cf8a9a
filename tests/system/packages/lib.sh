# Shared by the cases that `cargo xtask packages` runs. Our packages are in /files/old and /files/new.
. "$LIB/apt.sh"
. "$LIB/systemd.sh"
. "$LIB/services.sh"
rm /usr/local/bin/ccm
mkdir -p /etc/choria/ccm
printf 'interval: 1h\nmanifests: [/etc/choria/m.yaml]\n' >/etc/choria/ccm/agent.yaml
manifest /etc/choria/m.yaml <<<'- exec: {name: /bin/true}'

agent() { pgrep -ofx '/usr/bin/ccm agent'; }
no_agent() { ! agent; }
# The agent runs the binary that is installed now.
is_current() { [ "$(readlink "/proc/$(agent)/exe")" = /usr/bin/ccm ]; }
# upgrades_itself COMMAND: a manifest whose command goes on for longer than an ending agent waits.
upgrades_itself() {
    manifest /etc/choria/m.yaml <<<"- exec: {name: upgrade, provider: shell, command: '$1 && sleep 6 && touch /upgraded', creates: /upgraded}"
}

# with_opkg ARCH, with_apk ARCH: the real manager, set up as on a new router. $add and $del are its
# commands, and a package ends with $ending.
with_opkg() {
    need opkg
    rm -rf /usr/lib/opkg
    mkdir -p /usr/lib/opkg /run/lock
    printf 'dest root /\nlists_dir ext /tmp/lists\narch all 1\narch %s 10\n' "$1" >/etc/opkg.conf
    add="$(command -v opkg) -f /etc/opkg.conf install" del='opkg -f /etc/opkg.conf remove' ending=_$1.ipk
}
with_apk() {
    need apk
    rm -rf /etc/apk /lib/apk
    quietly apk add --initdb --no-network
    echo "$1" >/etc/apk/arch
    add="$(command -v apk) add --no-network --allow-untrusted --force-non-repository" del='apk del --no-network' ending=_openwrt_$1.apk
}

# As OpenWrt's sysupgrade: of our files, only those that the lists name are in the new system.
sysupgrade() {
    find $(grep -hv '^#' /lib/upgrade/keep.d/*) ! -type d 2>/dev/null | tar -cPf kept.tar -T -
    /etc/init.d/ccm-agent stop
    within 10 no_agent
    rm -rf /usr/bin/ccm /etc/{choria,ccm-state,init.d/*,rc.d/*} /lib/upgrade
    tar -xPf kept.tar
    for service in /etc/rc.d/S*; do "/etc/rc.d/$(readlink "$service")" start; done
}

# life_on_a_router MANAGER: installation, upgrade by the agent, two sysupgrades, installation again, removal.
life_on_a_router() {
    "with_$1" x86_64
    fake_procd
    quietly $add /files/old/*$ending
    no_agent || fail "the agent was started unasked"
    upgrades_itself "$add /files/new/*$ending"
    /etc/init.d/ccm-agent enable
    /etc/init.d/ccm-agent start
    within 60 test -e /upgraded || fail "the upgrade interrupted the run"
    within 20 is_current || fail "the agent is still the old binary"
    for round in 1 2; do
        sysupgrade
        within 20 ccm agent status || fail "no agent after sysupgrade $round"
    done
    "with_$1" x86_64
    quietly $add /files/new/*$ending
    within 20 is_current || fail "the agent is still the kept binary"
    quietly $del ccm
    within 10 no_agent || fail "the agent runs after the removal"
    [ -z "$(ls /etc/rc.d)" ] && [ ! -e /usr/bin/ccm ] || fail "files are left"
    [ -e /etc/choria/ccm/agent.yaml ] || fail "the configuration is lost"
}
