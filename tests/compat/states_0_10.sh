# As states.sh, which is sourced first, for what ccm stores since 0.10.0.

# sign NAME: makes NAME.ccm, version 1 of a bundle with the resources on standard input.
sign() {
    mkdir -p /tmp/site /etc/choria/ccm/keys
    [ -e /tmp/key ] || ccm bundle keygen -s /tmp/key -p /etc/choria/ccm/keys/site.pub
    manifest /tmp/site/manifest.yaml
    ccm bundle create /tmp/site -o "$1.ccm" --key /tmp/key --name "$1" --counter 1
}

# Each bundle is named after the result of its last run. /srv/status has what `ccm bundle status` has printed.
last_runs() {
    sign undone <<<'- file: {name: /srv/undone, content: x}'
    ccm apply --undoable undone.ccm
    ccm undo
    sign applied <<<"$change"
    ccm apply --undoable applied.ccm
    sign failed <<<'- exec: {name: /bin/test -e /srv/ready}'
    ends 4 ccm apply failed.ccm
    sign partial <<<$'- file: {name: /srv/partial, content: x}\n- exec: {name: /bin/true}'
    ccm apply --select 'file#*' partial.ccm
    sign unfinished <<<'- exec: {name: test -e /srv/ready || kill -KILL $PPID, provider: shell}'
    ends 137 ccm apply unfinished.ccm
    ccm bundle status >status
}

# The machine has lost its power during the trial of a bundle.
bundle_on_trial() {
    init_system systemd
    sign site <<<"$change"
    one_boot 'with_init apply --confirm-within 1h site.ccm'
}

# A bundle was applied while /etc was an overlay on RAM.
bundle_in_ram() {
    sign site <<<'- file: {name: /etc/motd, content: x}'
    etc_in_ram
    ccm apply site.ccm
}

# The agent has a bundle from an address that does not end with .ccm. /srv/digest has the digest of its index.
signed_address() {
    mkdir www && sign site <<<"$change" && mv site.ccm www/site.tar
    tar -xOf www/site.tar bundle.index | sha256sum | cut -c -64 >digest
    echo 'manifests: [http://127.0.0.1/site.tar]' >/etc/choria/ccm/agent.yaml
    serve site.tar
    one_boot 'ccm agent & soon says "State: good" ccm agent status'
}

# An archive was unpacked for root, and `cleanup` has removed it.
archive_owner() {
    echo 'ann:x:1000:0::/srv:/bin/sh' >>/etc/passwd
    echo 1 >/tmp/tool && tar -cf tool.tar -C /tmp tool
    manifest m.yaml <<<'- archive: {name: /srv/a.tar, url: "file:///srv/tool.tar", extract_parent: /srv/a, creates: /srv/a/tool, cleanup: true, owner: root}'
    ccm apply m.yaml
}

# A file has changed after its subscriber, which so has a refresh due.
# 0.10.0 has left that to the next run. Later releases try it in the same run, where it fails.
late() {
    manifest m.yaml <<M
- file: {name: /srv/conf-first, ensure: absent}
- exec: {name: echo x >>/srv/refreshes, provider: shell, refreshonly: true, subscribe: ['file#/srv/conf*']}
$change
M
    mkdir refreshes
    ends 4 ccm apply m.yaml
    rmdir refreshes
}

# A run has changed a profile of NetworkManager, and has activated it with a command that needs no undo.
profile() {
    local path=/etc/NetworkManager/system-connections/home.nmconnection
    mkdir -p bin ${path%/*} && printf '[connection]\nid=home\n' >$path
    # In place of NetworkManager 1.42.
    printf '#!/bin/sh\necho "$*" >>/tmp/nmcli.log\n' >bin/nmcli && chmod +x bin/nmcli
    manifest m.yaml <<M
- line: {name: $path, line: autoconnect=false}
- exec: {name: /srv/bin/nmcli connection up home, undo: "true"}
M
    ccm apply --undoable m.yaml
}

# The daily fetch of the package lists has failed.
daily_fetch() {
    mkdir -p bin /var/{lib/opkg,opkg-lists}
    # As in store.sh, this opkg only answers questions.
    cat >bin/opkg <<'M' && chmod +x bin/opkg
#!/bin/sh
echo "$*" >>/tmp/opkg.log
case $1 in info | status) cat /var/lib/opkg/status ;; list-upgradable) ;; *) exit 1 ;; esac
M
    printf 'Package: tree\nVersion: 1\nStatus: install user installed\nArchitecture: all\n\n' >/var/lib/opkg/status
    echo 'Package: tree' >/var/opkg-lists/base
    touch -d @1700000000 /var/opkg-lists/base /var/opkg-lists
    manifest m.yaml <<<'- package: {name: tree, ensure: latest, provider: opkg}'
    ccm apply m.yaml
    test -s /var/lib/ccm/package-lists-tried
}

# On a diskless Alpine, a run has listed two files for lbu.
lbu() {
    diskless
    manifest m.yaml <<<$'- file: {name: /opt/kept, content: x}\n- file: {name: /opt/gone, content: x}'
    ccm apply m.yaml
    umount /etc && cp -a /tmp/ram/etc/apk /etc
}

# openwrt firewall: a set has lost an address, and nothing has reloaded the firewall.
# openwrt peers: WireGuard has lost a peer. The network was reloaded, but `ifup` has failed, since /srv/log is missing.
openwrt() {
    echo ID=openwrt >/etc/os-release
    mkdir -p bin /etc/{config,init.d,rc2.d} /var/run
    # In place of OpenWrt 22.03. The cases of tests/cases/openwrt have closer stand-ins.
    for program in bin/{fw4,ifup} /etc/init.d/{firewall,network,rcS}; do
        printf '#!/bin/sh\n[ "$1" != status ] || exec echo running\necho "${0##*/} $*" >>/srv/log/calls\n' >$program
        chmod +x $program
    done
    if [ "$1" = firewall ]; then
        printf "config ipset\n\toption name 'admins'\n\tlist entry '192.0.2.1'\n\tlist entry '192.0.2.2'\n" >/etc/config/firewall
        manifest m.yaml <<<'- uci: {name: "firewall.@ipset[name=admins]", options: {entry: [192.0.2.1]}}'
        ccm apply m.yaml
    else
        printf "config interface 'wg0'\n\toption proto 'wireguard'\nconfig wireguard_wg0 'tablet'\n\toption public_key 'k'\n" >/etc/config/network
        manifest m.yaml <<'M'
- uci: {name: network.tablet, ensure: absent}
- exec: {name: /etc/init.d/network reload || true, provider: shell, refreshonly: true, subscribe: ['uci#network.*']}
M
        ends 4 ccm apply m.yaml
    fi
    test -s "/var/run/ccm-$1"
}
