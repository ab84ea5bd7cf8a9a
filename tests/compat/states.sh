# States that one machine cannot have at the same time. record.sh calls each function in an empty machine.
mkdir -p /var/lib
echo 'root:x:0:0::/root:/bin/sh' >/etc/passwd
echo 'root:x:0:' >/etc/group
# No journal may have the id of a real boot.
echo 0 >/tmp/first_boot && mount --bind /tmp/first_boot /proc/sys/kernel/random/boot_id
echo old >conf
change='- file: {name: /srv/conf, ensure: present, content: "new\n"}'
manifest change.yaml <<<"$change"

# Run 1 is kept and has every kind of step. Run 2 is undone, and run 3 is kept.
journals() {
    echo gone >gone && echo old >loaded
    manifest steps.yaml <<M
$change
- exec: {name: /bin/cp /srv/conf /srv/loaded, refreshonly: true, subscribe: ["file#/srv/conf"]}
- file: {name: /srv/gone, ensure: absent}
- file: {name: /srv/new, ensure: directory}
- link: {name: /srv/new/link, target: ../conf}
- exec: {name: /bin/touch /srv/made, undo: /bin/rm /srv/made}
- group: {name: staff}
- user: {name: ann, groups: [staff], home: /srv}
- hostname: {name: renamed}
M
    ccm apply --undoable steps.yaml
    ccm ensure --undoable file /srv/second --content 2
    ccm undo
    ccm ensure --undoable file /srv/third --content 3
    printf 'always: true\nmax_runs: 3\nmax_size: 1M\n' >/etc/choria/ccm/undo.yaml
}

running() {
    manifest m.yaml <<<"$change"$'\n''- exec: {name: kill -KILL $PPID, provider: shell, undo: /bin/true}'
    ends 137 ccm apply --undoable m.yaml
}

undoing() {
    manifest m.yaml <<<"$change"$'\n''- exec: {name: "true", provider: shell, undo: test ! -e /tmp/kill || kill -KILL $PPID}'
    ccm apply --undoable m.yaml
    touch /tmp/kill
    ends 137 ccm undo
}

# trial INIT: an open trial with its hook for the boot.
trial() {
    init_system "$1"
    case $1 in
        sysv) printf '#!/bin/sh\n' >/etc/init.d/rcS && chmod +x /etc/init.d/rcS ;;
        busybox) echo '::sysinit:/etc/init.d/rcS' >/etc/inittab ;;
    esac
    one_boot 'with_init apply --confirm-within 1h change.yaml'
}

# agent undone: the second revision has failed, and the agent is paused.
# agent trial: the power has failed during the trial of the second revision.
agent() {
    init_system systemd
    mkdir www
    busybox httpd -f -p 127.0.0.1:80 -h www &
    soon listens 80
    manifest www/m.yaml <<<'- file: {name: /srv/conf, ensure: present, content: "first\n"}'
    printf 'manifests: [http://127.0.0.1/m.yaml]\nundo_on_failure: true\n' >/etc/choria/ccm/agent.yaml
    one_boot 'with_init agent & soon says "State: good" ccm agent status'
    cp change.yaml www/m.yaml && touch -d tomorrow www/m.yaml
    if [ "$1" = undone ]; then
        echo '    - exec: {name: /bin/false, undo: /bin/true}' >>www/m.yaml
        one_boot 'with_init agent & soon says "State: undone" ccm agent status; ccm agent pause new modem'
    else
        echo 'confirm_within: 1m' >>/etc/choria/ccm/agent.yaml
        one_boot 'with_init agent & soon says trial ccm history'
    fi
}

# One archive is unpacked. The unpacking of another one has not ended.
archives() {
    for n in 1 2; do echo $n >tool && tar --owner=0 --group=0 -czf tool-$n.tar.gz tool; done
    manifest m.yaml <<<'- archive: {name: /srv/a.tar.gz, ensure: present, url: "file:///srv/tool-1.tar.gz", extract_parent: /srv/a, creates: /srv/a/tool}'
    sed 's|/srv/a|/srv/b|g; s|}$|, cleanup: true}|' m.yaml >unfinished.yaml
    ccm apply m.yaml
    mkdir b && mount --bind -o ro b b
    ends 4 ccm apply unfinished.yaml
    umount b && echo half >b/tool
}

# The mark of a service that leaves no process.
job() {
    mkdir -p /etc/init.d /etc/rc2.d /var/run
    printf '#!/bin/sh\ncase $1 in start) echo >>/tmp/started ;; esac\n' | tee /etc/init.d/rcS >/etc/init.d/lists
    chmod +x /etc/init.d/*
    manifest m.yaml <<<'- service: {name: lists, ensure: running, provider: sysv}'
    ccm apply m.yaml
}

# /var is RAM, so the state is in /etc/ccm-state.
router() {
    rmdir /var/lib /var && ln -s tmp /var
    mkdir -p /tmp/{upper,work} /etc/choria/ccm/keys site
    mount -t overlay -o lowerdir=/lib,upperdir=/tmp/upper,workdir=/tmp/work overlay /lib
    mkdir -p /lib/upgrade/keep.d
    ccm bundle keygen -s test-only.key -p /etc/choria/ccm/keys/site.pub
    for n in 1 2; do
        manifest site/manifest.yaml <<<"- file: {name: /srv/conf, ensure: present, content: version $n}"
        ccm bundle create site -o site.$n.ccm --key test-only.key --counter $n
        ccm apply --undoable site.$n.ccm
    done
    cp /lib/upgrade/keep.d/ccm-state kept-by-sysupgrade
}

# A signed mesh with its list of versions, and the reports of a good and of a failed run.
fleet() {
    echo '{"url": "nats://127.0.0.1:4222"}' >context.json
    mkdir -p /etc/choria/ccm/keys modules/good modules/bad
    echo 'resources: [exec: {name: /bin/true}]' >modules/good/module.yaml
    echo 'resources: [exec: {name: /bin/false}]' >modules/bad/module.yaml
    echo 'machines: {gw: {modules: [good]}, nas: {modules: [bad]}}' >mesh.yaml
    start_nats && nats=$!
    ccm bundle keygen -s test-only.key -p /etc/choria/ccm/keys/site.pub
    ccm mesh publish FLEET --key test-only.key --counter 9000000000000
    ccm apply obj://FLEET/gw.ccm --report-to kv://FLEET_STATUS
    ends 4 ccm apply obj://FLEET/nas.ccm --node nas --report-to kv://FLEET_STATUS
    kill $nats && wait $nats
}

# An open trial that has saved the network. /srv/new.sh is what it has done to the kernel.
network() {
    init_system systemd
    ip address add 192.0.2.1/24 dev lo
    ip route add 198.51.100.0/24 dev lo
    echo 0 >/proc/sys/net/ipv4/ip_forward
    printf '%s\n' PATH=/usr/sbin:/usr/bin:/sbin:/bin 'ip address add 203.0.113.1/24 dev lo' 'echo 1 >/proc/sys/net/ipv4/ip_forward' >new.sh
    manifest m.yaml <<<"$change"$'\n''- exec: {name: /bin/sh /srv/new.sh, undo: "true"}'
    in_one_boot apply --confirm-within 1h m.yaml
}

# A kept run with the steps that 0.3.0 has added: swap, a refresh with an `undo`, and one write for several entries.
steps() {
    mkdir role && echo old >loaded && printf 'a = 1\nb = 1\n' >app.ini
    without_kernel ccm ensure swap /srv/swap --size 640K
    head -c 4096 swap | cksum >swap.sum
    manifest m.yaml <<M
$change
- exec: {name: /bin/cp /srv/conf /srv/loaded, refreshonly: true, subscribe: ["file#/srv/conf"], undo: /bin/touch /srv/reverted}
- line: {name: /srv/app.ini, alias: c, line: c = 2}
- line: {name: /srv/app.ini, alias: d, line: d = 2}
- swap: {name: /srv/swap, ensure: absent}
- exec: {name: /bin/touch made, cwd: /srv/role, undo: /bin/rm made}
M
    without_kernel ccm apply --undoable m.yaml
}

# The power has failed in a run that undoes itself.
aborted() {
    manifest m.yaml <<<"$change"$'\n''- exec: {name: touch /tmp/reached; sleep 60, provider: shell, undo: /bin/true}'
    one_boot 'ccm apply --undo-on-failure m.yaml & soon test -e /tmp/reached'
}

# Refreshes are due in a role that is applied twice, and for two commands with one name.
# refreshes all: each has failed. refreshes last: only the second of each pair has.
refreshes() {
    mkdir -p site/instance
    [ "$1" = all ] || mkdir a c
    manifest site/instance/manifest.yaml <<'M'
- file: {name: "/srv/{{ Data.id }}.conf", alias: own, ensure: present, content: new}
- exec: {name: load, command: "/bin/cp /srv/{{ Data.id }}.conf /srv/{{ Data.id }}/own", refreshonly: true, subscribe: ["file#own"]}
- exec: {name: reload, command: "/bin/cp /srv/conf /srv/{{ Data.id }}/", refreshonly: true, subscribe: ["file#/srv/conf"]}
M
    manifest site/manifest.yaml <<M
$change
- apply: {each: [a, b], name: instance, data: {id: "{{ Item }}"}}
- exec: {name: copy, command: /bin/cp /srv/conf /srv/c/, refreshonly: true, subscribe: ["file#/srv/conf"]}
- exec: {name: copy, command: /bin/cp /srv/conf /srv/d/, refreshonly: true, subscribe: ["file#/srv/conf"]}
M
    ends 4 ccm apply site
}

# Two packages clear their password after use. The reconfiguration of the second has failed.
answers() {
    mkdir -p /var/lib/dpkg /var/cache/debconf
    for name in used failed; do
        mkdir -p /tmp/$name/DEBIAN && cd /tmp/$name/DEBIAN
        printf '%s\n' "Package: $name" 'Version: 1' 'Architecture: all' 'Maintainer: A <a@example.org>' 'Description: test' >control
        printf "Template: $name/%s\nType: %s\nDescription: a question\n\n" host string word password >templates
        printf '%s\n' '#!/bin/sh' '. /usr/share/debconf/confmodule' '[ ! -e /tmp/broken ] || exit 1' \
            "db_get $name/word; echo \"\$RET\" >/srv/$name.word; db_set $name/word ''" >postinst
        chmod +x postinst && cd /srv
        dpkg-deb -b /tmp/$name && DEBIAN_FRONTEND=noninteractive dpkg -i /tmp/$name.deb
        manifest $name.yaml <<<"- package: {name: $name, ensure: present, provider: apt, answers: {$name/host: gw, $name/word: test-only}}"
    done
    ccm apply used.yaml
    touch /tmp/broken
    ends 4 ccm apply failed.yaml
    rm /var/cache/debconf/*-old /var/lib/dpkg/*-old
}

# A service of OpenRC was disabled, and had not been in the usual runlevel.
runlevels() {
    init_system openrc
    mkdir -p /etc/runlevels/{boot,default}
    printf '#!/sbin/openrc-run\n' >/etc/init.d/web && chmod +x /etc/init.d/web
    ln -s /etc/init.d/web /etc/runlevels/boot/web
    printf '#!/bin/sh\ncase $1 in show) [ ! -L %s ] || echo "web | boot" ;; *) /bin/rm %s ;; esac\n' /etc/runlevels/boot/web{,} >/tmp/init/rc-update
    manifest m.yaml <<<'- service: {name: web, enable: false, provider: openrc}'
    with_init apply m.yaml
}

# Refreshes are due in a role that is applied twice, for each kind of reference. Each adds a line to /srv/ID/KIND.
# roles all: each has failed. roles last: only those of b have. roles skipped: `control` has skipped those of b.
roles() {
    mkdir -p site/instance/inner conf.d certs && touch shared
    [ "$1" = all ] || mkdir a
    [ "$1" != skipped ] || touch b.paused
    subscriber() {
        echo "- exec: {name: $1, command: 'echo x >>/srv/{{ Data.id }}/$1', provider: shell, refreshonly: true, subscribe: ['$2'],"
        echo "    control: {unless: \"fileExists('/srv/' + Data.id + '.paused')\"}}"
    }
    subscriber inner line#/srv/shared | manifest site/instance/inner/manifest.yaml
    manifest site/instance/manifest.yaml <<M
- file: {name: "/srv/conf.d/{{ Data.id }}", alias: own, ensure: present, content: new}
- line: {name: /srv/shared, line: "{{ Data.id }}"}
$(subscriber alias file#own)
$(subscriber star 'file#*')
$(subscriber own-path 'file#/srv/conf.d/{{ Data.id }}')
$(subscriber site-path file#/srv/conf)
$(subscriber site-wildcard 'file#/srv/certs/*')
$(subscriber shared-path line#/srv/shared)
$(subscriber shared-wildcard 'file#/srv/conf.d/*')
- apply: {name: inner, data: {id: "{{ Data.id }}"}}
M
    manifest site/manifest.yaml <<M
$change
- file: {each: [certs, conf.d], name: "/srv/{{ Item }}/site", ensure: present, content: new}
- line: {name: /srv/shared, line: site}
- apply: {each: [a, b], name: instance, data: {id: "{{ Item }}"}}
M
    if [ "$1" = skipped ]; then ccm apply site; else ends 4 ccm apply site; fi
}

# An open trial has saved what a command has changed below /etc.
# etc undo: the command has an `undo`. etc stays: it has none. etc cut: the power has failed during a second command.
etc() {
    init_system systemd
    mkdir -p /etc/pam.d/gone
    echo old | tee /etc/pam.d/{edited,gone/key} && chmod 640 /etc/pam.d/gone/key && chown 7:8 /etc/pam.d/gone/key
    ln -s edited /etc/pam.d/link
    echo 'cd /etc/pam.d; echo new >edited; echo new >made; /bin/rm -r gone; /bin/ln -sf made link' >new.sh
    manifest m.yaml <<<"- exec: {name: /bin/sh /srv/new.sh$([ "$1" = stays ] || echo ', undo: /bin/true')}"
    if [ "$1" = cut ]; then
        echo '    - exec: {name: echo >/etc/half; /bin/sleep 60, provider: shell, undo: /bin/true}' >>m.yaml
        one_boot 'mount -t proc proc /proc; in_one_boot apply --confirm-within 1h m.yaml & soon test -e /etc/half'
    else
        one_boot 'mount -t proc proc /proc; in_one_boot apply --confirm-within 1h --allow-irreversible m.yaml'
    fi
}
