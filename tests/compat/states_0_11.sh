# As states.sh, which is sourced first, for what ccm stores since 0.11.0.

# site_with_each_thing: prepares a machine, and writes m.yaml. It has each kind of thing that a site can own, and a file that it cannot.
site_with_each_thing() {
    mkdir -p /etc/{config,cron.d,init.d,rc2.d,sysctl.d} /home
    printf '%s\n' 'root:x:0:0::/root:/bin/sh' 'olaf:x:1000:1000::/home/olaf:/bin/sh' >/etc/passwd
    printf '%s\n' root:x:0: staff:x:50: olaf:x:1000: >/etc/group
    printf '%s\n' 'root:$6$salt$root:1::::::' 'olaf:*:1::::::' >/etc/shadow
    printf "config zone 'lan'\n\tlist dns 'old'\n" >/etc/config/net
    # With a key for root, the other logins may be closed.
    mkdir -p /root/.ssh && echo ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIJ1mRQBBl2kCnT0cOwYVXbMwNsJv3w2b0Jc0K9uJp0aa >/root/.ssh/authorized_keys
    install /dev/null /etc/init.d/rcS
    echo old | tee shared >found
    manifest m.yaml <<'M'
- file:
    - /srv/own: {content: x}
    - /srv/edited: {content: x}
    - /srv/found: {content: x}
    - /srv/shared: {into: block, alias: ours, content: x}
    - /etc/init.d/web:
        mode: "0755"
        content: "#!/bin/sh\ncase $1 in status) test -e /srv/up || exit 3 ;; stop) rm /srv/up ;; *) touch /srv/up ;; esac\n"
- service: [web: {provider: sysv, subscribe: ["file#/srv/own"]}]
- line: [/srv/shared: {line: added}]
- link: [/srv/link: {target: own}]
- cron: [report: {schedule: "@daily", command: /bin/true}]
- sysctl: [net.ipv4.ip_default_ttl: {value: "70"}]
- uci: [net.guest: {kind: zone, options: {k: "1"}}, net.lan.dns: {values: [new], only_values: false}]
- user:
    - olaf: {groups: [staff], authorized_keys: [ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIG7pvoJacQybbB7M8HPVy3nK2j3o3tdih0GIEdnHUmY+]}
    - mira: {password: $6$salt$mira}
M
}

# A site with `retire` has created its things. Its earlier revision had one more account, and another home.
# homes.tar has /home and /root.
sites() {
    site_with_each_thing
    echo '  retire: {site: lora}' >>m.yaml
    sed 's|^\( *\)- mira: {\(.*\)|\1- mira: {home: /home/old, \2\n\1- nils: {}|' m.yaml >earlier.yaml
    ccm apply --fact plant=north earlier.yaml
    sed -i 's|- mira: {|&home: /home/mira, |' m.yaml
    ccm apply --fact plant=north m.yaml
    # The archive of the machines has neither these folders, nor owners.
    tar -cf homes.tar -C / home root
}

# revision FILE: writes a manifest of the site lora, with the resources on standard input.
revision() { manifest "$1" && echo '  retire: {site: lora}' >>"$1"; }

# running_services NAME...: these init scripts always run. Each action adds a line to /srv/log/NAME, and fails without that folder.
running_services() {
    mkdir -p /etc/{init.d,rc2.d} log
    for name in rcS "$@"; do
        printf '#!/bin/sh\ncase $1 in status) ;; restart | reload) echo $1 >>/srv/log/%s ;; *) exit 1 ;; esac\n' $name >/etc/init.d/$name
        chmod +x /etc/init.d/$name
    done
}

# The site has dropped web.conf, but the restart of its subscriber has failed. db and sshd subscribe to files that stay.
subscribers() {
    running_services web db sshd
    mkdir -p /etc/ssh/sshd_config.d
    revision earlier.yaml <<'M'
- file: [/srv/web.conf: {content: x}]
- file: [/srv/db.conf: {content: x}]
- file: [/etc/ssh/sshd_config.d/named.conf: {content: "Port 22\n"}]
- file: [/etc/ssh/sshd_config.d/matched.conf: {content: "Port 23\n"}]
- service: [web: {provider: sysv, subscribe: ["file#/srv/web.conf"]}]
- service: [db: {provider: sysv, on_change: reload, subscribe: ["file#/srv/db.conf"]}]
- service: [sshd: {provider: sysv, on_change: reload, subscribe: ["file#/etc/ssh/sshd_config.d/named.conf", "file#/etc/ssh/*/m*"]}]
M
    ccm apply earlier.yaml
    rm -r log
    sed '/file: .*web.conf/d; /web:/s/, subscribe: [^}]*//' earlier.yaml >m.yaml
    ends 4 ccm apply m.yaml
    test ! -e web.conf
    grep '"type":"refresh","name":"web"' /var/lib/ccm/sites
}

# The site has dropped an ssh server with its drop-in, but the reload of that server has failed.
dropped_server() {
    running_services sshd
    mkdir -p /etc/ssh/sshd_config.d
    revision earlier.yaml <<'M'
- file: [/etc/ssh/sshd_config.d/named.conf: {content: "Port 22\n"}]
- service: [sshd: {provider: sysv, on_change: reload, subscribe: ["file#/etc/ssh/sshd_config.d/named.conf"]}]
M
    ccm apply earlier.yaml
    rm -r log
    revision m.yaml <<<"$change"
    ends 4 ccm apply m.yaml
    test ! -e /etc/ssh/sshd_config.d/named.conf
}

# A site has copied a folder to a new directory, and to one that had a file of that folder and another.
copied_tree() {
    mkdir -p files/inner found && echo x | tee files/{a,b,inner/c} found/{a,other}
    revision m.yaml <<M
$change
- file: {name: "/srv/{{ Item }}", each: [new, found], ensure: directory, source: files, recurse: true}
M
    ccm apply m.yaml
}

# A site has one file only with GUEST=yes, and has also run without that variable. Another file has a secret.
site_inputs() {
    echo 'data: {word: test-only}' >secrets.yaml
    revision m.yaml <<'M'
- file: {name: "/srv/{{ Item }}", each: "{{ (Environ.GUEST ?? '') == 'yes' ? ['guest'] : [] }}", content: x}
- file: {name: /srv/private, content: "{{ Data.word }}"}
M
    echo '  secrets: [secrets.yaml]' >>m.yaml
    GUEST=yes ccm apply m.yaml
    ccm apply m.yaml
    test -e guest
}

# An undoable run has retired a file, and has restarted its subscriber.
retirement() {
    running_services web
    revision earlier.yaml <<'M'
- file: [/srv/web.conf: {content: x}]
- service: [web: {provider: sysv, subscribe: ["file#/srv/web.conf"]}]
M
    ccm apply earlier.yaml
    revision m.yaml <<<'- service: [web: {provider: sysv}]'
    ccm apply --undoable m.yaml
    rm log/web
}

# A mesh has written the blocks of two modules to /srv/conf.
# mesh_blocks roster: it came with `mesh apply`. mesh_blocks signed: it came as a bundle.
mesh_blocks() {
    for name in kept dropped; do
        mkdir -p modules/$name
        echo "facts: {names: {path: /srv/conf, shared: true, template: \"$name\\n\"}}" >modules/$name/module.yaml
    done
    echo 'machines: {gw: {modules: [kept, dropped]}}' >mesh.yaml
    if [ "$1" = roster ]; then
        ccm mesh apply --node gw
        return
    fi
    echo '{"url": "nats://127.0.0.1:4222"}' >context.json
    mkdir -p /etc/choria/ccm/keys
    start_nats && nats=$!
    ccm bundle keygen -s test-only.key -p /etc/choria/ccm/keys/site.pub
    ccm mesh publish FLEET --key test-only.key
    ccm apply obj://FLEET/gw.ccm
    kill $nats && wait $nats
}

# The agent has cached www/site.ccm, which copies a folder with links and sticky folders to /srv/out. Its purge spares logs.
# The site also copies the folder that the fact `ask` names: `programs` has a setuid file, and `outside` is a symlink to /srv/private.
overlay() {
    mkdir -p /tmp/site/{overlay,more/programs} www private /etc/choria/ccm/keys
    echo test-only >private/key
    (
        cd /tmp/site
        echo x >overlay/plain && ln overlay/{plain,hard} && ln -s plain overlay/relative && ln -s /run/none overlay/absolute
        mkdir -m 1777 overlay/shared && mkdir -m 1700 overlay/closed && echo x | tee overlay/{shared,closed}/file
        install -m 4755 overlay/plain more/programs/tool && ln -s /srv/private more/outside
        echo '*.log' >.ccmignore
        manifest manifest.yaml <<'M'
- file: {name: /srv/out, ensure: directory, source: overlay, recurse: true, purge: true}
- file: {name: /srv/asked, ensure: directory, source: "more/{{ Facts.ask }}", recurse: true, control: {if: "(Facts.ask ?? '') != ''"}}
M
    )
    ccm bundle keygen -s /tmp/key -p /etc/choria/ccm/keys/site.pub
    ccm bundle create /tmp/site -o www/site.ccm --key /tmp/key
    echo 'manifests: [http://127.0.0.1/site.ccm]' >/etc/choria/ccm/agent.yaml
    serve site.ccm
    one_boot 'ccm agent & soon says "State: good" ccm agent status'
    rm -r out
}

# apt has fetched its lists, and has found nothing new. They are as old as before.
unchanged_lists() {
    mkdir -p bin /var/lib/{apt/lists,dpkg}
    # In place of apt 2.6.
    printf '#!/bin/sh\necho "$*" >>/tmp/apt.log\n' >bin/apt-get
    printf '#!/bin/sh\nprintf "tree:\\n  Installed: 1\\n  Candidate: 1\\n"\n' >bin/apt-cache
    chmod +x bin/*
    printf '%s\n' 'Package: tree' 'Status: install ok installed' 'Version: 1' 'Architecture: all' \
        'Maintainer: A <a@example.org>' 'Description: test' >/var/lib/dpkg/status
    echo 'Package: tree' >/var/lib/apt/lists/main_Packages
    touch -d @1700000000.5 /var/lib/apt/lists
    manifest m.yaml <<<'- package: {name: tree, ensure: latest, provider: apt, refresh: 24h}'
    ccm apply m.yaml
    test -s /var/lib/ccm/package-lists-fetched
}

# A scaffold has two files with a secret, which everybody can read. `post` has opened one. The other was open before.
open_scaffold() {
    mkdir templates made
    echo 'data: {word: test-only}' >secrets.yaml
    echo '[[ data.word ]]' | tee templates/{opened,left}
    echo test-only >made/left
    manifest m.yaml <<'M'
- scaffold: {name: /srv/made, source: templates, post: [opened: "/bin/chmod 644 {}", left: "/bin/touch {} /tmp/processed"]}
M
    echo '  secrets: [secrets.yaml]' >>m.yaml
    ccm apply m.yaml
    grep -r 'left open' /var/lib/ccm/scaffolds
}

# A session has two commands whose names differ only in a secret. The second has failed.
secret_session() {
    (umask 077 && echo 'data: {one: test-only-1, two: test-only-2}' >.hiera)
    ccm session new --directory session
    ccm ensure --session session exec '/bin/test {{ Data.one }} = {{ Data.one }}'
    ends 4 ccm ensure --session session exec '/bin/test {{ Data.two }} = {{ Data.one }}'
    rm .hiera
    grep -r REDACTED- session
}

# A command of an undoable run was refreshed twice, since a file has changed after it.
second_turn() {
    manifest m.yaml <<M
- file: {name: /srv/conf-first, content: x}
- exec: {name: echo x >>/srv/refreshes, provider: shell, refreshonly: true, subscribe: ['file#/srv/conf*'], undo: echo x >>/srv/undos}
$change
M
    ccm apply --undoable m.yaml
    test "$(xargs <refreshes)" = 'x x'
}

# A service has `has_status`, since its script only passes each action to a program. That program logs to /tmp/app.log.
# wrapper started: an undoable run has started the service. wrapper booting: a run in the boot has left the start for later.
wrapper() {
    mkdir -p bin /etc/init.d /var/run
    cat >bin/control <<'M'
#!/bin/sh
echo $1 >>/tmp/app.log
case $1 in start) touch /srv/up ;; stop) rm /srv/up ;; status) test -e /srv/up || exit 3 ;; esac
M
    printf '#!/bin/sh\nexec /srv/bin/control "$@"\n' >/etc/init.d/K50app
    printf '#!/bin/sh\n/tools/ccm apply /srv/m.yaml\n' >/etc/init.d/S10ccm
    printf '#!/bin/sh\n/etc/init.d/S10ccm start\n' >/etc/init.d/rcS
    chmod +x bin/control /etc/init.d/*
    manifest m.yaml <<<'- service: {name: app, provider: sysv, has_status: true}'
    if [ "$1" = started ]; then
        ccm apply --undoable m.yaml
    else
        one_boot 'mount -t proc proc /proc; /etc/init.d/rcS'
        test ! -e up -a -s /var/run/ccm-boot/app
    fi
}

# A job calls a program of /usr/sbin by its name, so ccm has given its line a PATH.
job_path() {
    mkdir /etc/cron.d
    manifest m.yaml <<<'- cron: {name: jail, schedule: "1 2 * * *", command: chroot / true}'
    ccm apply m.yaml
    grep PATH= /etc/cron.d/jail
}
