# As states.sh, which is sourced first, for what ccm stores since 0.5.0.

# A job in /etc/cron.d has had the commands `echo 1` and `echo 2`.
cron() {
    mkdir /etc/cron.d
    for n in 1 2; do
        manifest m.yaml <<<"- cron: {name: tidy, schedule: '1 2 * * *', command: echo $n}"
        ccm apply m.yaml
    done
}

# The refreshes of a command and of a role have failed, so both are owed. Each adds a line to a file in /srv/log.
owed() {
    mkdir -p site/role
    subscriber() { echo "- exec: {name: echo x >>/srv/log/$1, provider: shell, refreshonly: true, subscribe: ['file#/srv/conf']}"; }
    subscriber role | manifest site/role/manifest.yaml
    manifest site/manifest.yaml <<M
$change
$(subscriber top)
- apply: {name: role}
M
    ends 4 ccm apply site
}

# A run has written a secret into a file that all can read, and a file into a directory that it has closed.
# secrets kept: the run has ended. secrets killed: it was killed before it could store its secrets.
secrets() {
    printf 'word old-test-only\nuser ann\n' >conf
    mkdir closed && echo old-private >closed/key
    echo 'data: {word: new-test-only}' >secrets.yaml
    manifest m.yaml <<'M'
- file: {name: /srv/conf, ensure: present, content: "word {{ Data.word }}\nuser ann\nport 1\n", mode: "0644"}
- file: {name: /srv/closed/key, ensure: present, content: "new-private\n"}
- file: {name: /srv/closed, ensure: directory, mode: "0700"}
M
    sed -i '1a\  secrets: [secrets.yaml]' m.yaml
    if [ "$1" = kept ]; then
        ccm apply --undoable m.yaml
    else
        echo '    - exec: {name: kill -KILL $PPID, provider: shell, undo: /bin/true}' >>m.yaml
        ends 137 ccm apply --undoable m.yaml
    fi
}

# A command of a kept run has edited a field that the run had set before.
accounts() {
    echo 'ann:x:1000:0:old:/srv:/bin/sh' >>/etc/passwd
    manifest m.yaml <<'M'
- user: {name: ann, comment: new}
- exec: {name: /bin/sed -i s/:new:/:own:/ /etc/passwd, undo: /bin/true}
M
    ccm apply --undoable m.yaml
}

# A command of an open trial has replaced the keys of root, and has changed three files below /etc:
# one is too large for the copy, one is open for writing, and a resource writes the third again.
commands() {
    sed -i 's|:/root:|:/srv/home:|' /etc/passwd
    init_system systemd
    mkdir -p home/.ssh
    echo old | tee home/.ssh/authorized_keys /etc/{open,rewritten}
    truncate -s 100M /etc/large
    echo 'for file in /srv/home/.ssh/authorized_keys /etc/large /etc/open /etc/rewritten; do echo new >$file; done' >new.sh
    manifest m.yaml <<'M'
- exec: {name: /bin/sh /srv/new.sh, undo: /bin/true}
- file: {name: /etc/rewritten, ensure: present, content: "newer\n"}
M
    one_boot 'mount -t proc proc /proc; sleep infinity 3>>/etc/open & soon test -e /proc/$!/fd/3
        in_one_boot apply --confirm-within 1h m.yaml'
}

# script INIT: the power has failed during a trial of --host, which has left the boot script with each kind of task.
script() {
    init_system "$1"
    [ "$1" != busybox ] || echo '::sysinit:/etc/init.d/rcS' >/etc/inittab
    mkdir gone sub && echo old | tee gone/file sub/file modes && ln -s conf link
    chown 7:8 gone/file && chmod 750 gone && chmod 640 gone/file modes
    manifest /tmp/m.yaml <<M
$change
- file: {name: /srv/sub/file, ensure: present, content: "new\n"}
- file: {name: /srv/made, ensure: present, content: "new\n"}
- file: {name: /srv/gone, ensure: absent, force: true}
- file: {name: /srv/modes, ensure: present, mode: "0644"}
- link: {name: /srv/link, target: made}
M
    # The target's ccm is in /tmp, and this hole makes it too large for a copy on any disk.
    mkdir /tmp/ram && mount -t tmpfs none /tmp/ram
    cp /tools/ccm /tmp/ram && truncate -s 1P /tmp/ram/ccm
    ln -s /tmp/ram/ccm /bin/{head,id,uname} /tmp/init
    # In place of ssh, this starts a local shell. The login that would confirm the trial never comes.
    cat >/tmp/via <<'M' && chmod +x /tmp/via
#!/bin/bash
[[ $* != *'-S none'* ]] || { touch /tmp/open; exec sleep infinity; }
PATH=/tmp/init exec sh -c "${@: -1}"
M
    one_boot 'ccm apply --host gw --ssh /tmp/via --confirm-within 1h /tmp/m.yaml & soon test -e /tmp/open'
    # The reserve is 128 KiB of random bytes, which nothing reads.
    truncate -c -s 1 /var/lib/ccm/journal/reserve
}

# A repository as a bundle in www, and as a signed mesh in which the machine also has a module.
# The agent has both in its cache. The site has private modes and an empty directory.
repository() {
    echo '{"url": "nats://127.0.0.1:4222"}' >context.json
    mkdir -p /etc/choria/ccm/keys www repo/{hosts/{gw,nas},roles/web/tls/empty,modules/motd}
    age-keygen -o /etc/choria/ccm/identity
    ccm bundle keygen -s test-only.key -p /etc/choria/ccm/keys/site.pub
    cd repo
    echo 'data: {token: test-only}' | age -a -r "$(age-keygen -y /etc/choria/ccm/identity)" -o secrets.age
    echo 'data: {port: 8080}' >shared.yaml
    echo 'machines: {gw: {modules: [motd], manifest: hosts/gw}, nas: {manifest: hosts/nas}}' >mesh.yaml
    echo 'resources: [file: {name: /srv/out.motd, ensure: present, source: motd}]' >modules/motd/module.yaml
    echo welcome >motd
    manifest hosts/nas/manifest.yaml <<<'- exec: {name: /bin/true}'
    manifest hosts/gw/manifest.yaml <<<'- apply: {name: ../../roles/web}'
    sed -i '1a\  strict: true\n  shared_data: [../../shared.yaml]\n  secrets: [../../secrets.age]' hosts/gw/manifest.yaml
    manifest roles/web/manifest.yaml <<'M'
- file: {name: /srv/out, ensure: directory, source: tls, recurse: true}
- file: {name: /srv/out.conf, ensure: present, mode: "0600", content: "{{ Data.port }} {{ Data.token }}"}
M
    (cd roles/web/tls && mkdir -m 700 private && echo test-only | tee private/key cert && chmod 600 private/key)
    start_nats && nats=$!
    ccm bundle create hosts/gw -o ../www/repo.ccm --key ../test-only.key
    ccm mesh publish FLEET --key ../test-only.key
    cd ..
    busybox httpd -f -p 127.0.0.1:80 -h www &
    soon listens 80
    echo 'manifests: [http://127.0.0.1/repo.ccm, obj://FLEET/gw]' >/etc/choria/ccm/agent.yaml
    one_boot 'ccm agent 2>/tmp/agent.log & for name in repo.ccm FLEET; do soon grep -q "Applied.*$name" /tmp/agent.log; done'
    kill $nats && wait $nats
    rm -r out out.conf out.motd
}
