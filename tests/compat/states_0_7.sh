# As states.sh, which is sourced first, for what ccm stores since 0.7.0.

# In place of a reboot, this command adds a line to /srv/reboots.
rebooter='name: echo x >>/srv/reboots, provider: shell, reboots: true'
# Prints resources that change /srv/conf, reboot for it, and then write /srv/later.
rebooting_site() {
    echo "$change"
    echo "- exec: {$rebooter, refreshonly: true, subscribe: ['file#/srv/conf']}"
    echo '- file: {name: /srv/later, content: new}'
}

# waiting ordered: a role of an undoable run has started a reboot. /srv/run has what was in /run.
# waiting owed: a resource has failed for the lack of /srv/ready, so the reboot was not allowed.
waiting() {
    mkdir -p site/role run
    rebooting_site | manifest site/role/manifest.yaml
    manifest site/manifest.yaml <<'M'
- exec: {name: /bin/false, creates: /srv/ready, undo: /bin/true}
- apply: {name: role}
M
    if [ "$1" = owed ]; then
        ends 4 ccm apply site
    else
        touch ready
        ends 8 ccm apply --undoable site
        cp -R /run/ccm-pending run
    fi
}

# An agent has rebooted three times for a guard, and has reported that it waits.
reboot_loop() {
    echo '{"url": "nats://127.0.0.1:4222"}' >context.json
    mkdir -p modules/device
    echo "resources: [exec: {$rebooter, unless: test -e /srv/device}]" >modules/device/module.yaml
    echo 'machines: {gw: {modules: [device]}}' >mesh.yaml
    start_nats && nats=$!
    ccm mesh publish FLEET
    printf 'manifests: [obj://FLEET/gw]\nreport: kv://FLEET_STATUS\n' >/etc/choria/ccm/agent.yaml
    for id in 2 1 0; do
        booted $id
        one_boot 'ccm agent & soon compgen -G "/run/ccm-pending/*-started"; soon says "waits for a reboot" ccm mesh status FLEET'
    done
    kill $nats && wait $nats
}

# The agent's trial of its second revision has stopped for a reboot.
# partial open: the power has failed before the confirmation. partial kept: the agent has confirmed the trial, and rebooted.
# partial closed: it has then started again, while its server was down.
partial() {
    init_system systemd
    mkdir www
    busybox httpd -f -p 127.0.0.1:80 -h www & server=$!
    soon listens 80
    manifest www/m.yaml <<<'- file: {name: /srv/conf, content: "first\n"}'
    printf 'manifests: [http://127.0.0.1/m.yaml]\nconfirm_within: 10m\n' >/etc/choria/ccm/agent.yaml
    one_boot 'with_init agent & soon says "State: good" ccm agent status'
    rebooting_site | manifest www/m.yaml && touch -d tomorrow www/m.yaml
    if [ "$1" = open ]; then
        one_boot 'with_init agent & soon grep -s "partial.: true" /var/lib/ccm/source/trial'
    else
        one_boot 'with_init agent & soon test -s reboots'
    fi
    if [ "$1" = closed ]; then
        kill $server && booted 1
        one_boot 'with_init agent & soon says "when its server answers" ccm agent status'
    fi
}

# A kept run has changed a small file, and the mode of one that its journal knows only by size and time.
large() {
    large_file
    manifest m.yaml <<<"$change"$'\n''- file: {name: /srv/large, ensure: present, mode: "0600"}'
    ccm apply --undoable m.yaml
    rm large
}

# A site was captured, and the machine has then lost all that it names. original.tar.gz has those files.
captured() {
    echo 'root:*:1::::::' >/etc/shadow && cp /etc/{passwd,group,shadow} /tmp
    echo 'ann:x:1000:1000:Ann:/srv/ann:/bin/sh' >>/etc/passwd
    echo 'ann:$6$test$only:1::::::' >>/etc/shadow
    printf 'ann:x:1000:\nstaff:x:50:ann\n' >>/etc/group
    mkdir -p app/empty ann/.ssh
    echo "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAI$(printf A%.0s {1..43}) test-only" >ann/.ssh/authorized_keys
    printf 'greeting = {{ name }} ${HOME} [[ 1 ]]\npassword = test-only\n' >app/app.conf
    echo '{{ not a template }}' >app/script && chmod 755 app/script
    echo test-only >app/private && chmod 640 app/private
    printf '\0\377' >app/binary && ln -s app.conf app/link
    chown -R ann:ann ann && chown ann:staff app/private
    ccm capture -o site /srv/app user#ann
    tar -czf original.tar.gz app ann/.ssh/authorized_keys
    # Git would drop the modes of the site, and obey its .gitignore.
    tar -czf site.tar.gz site
    rm -r app ann site && cp /tmp/{passwd,group,shadow} /etc
}

# A bundle has only the matches of two patterns from a folder. The fact `pattern` can ask for others.
patterns() {
    mkdir -p /tmp/site/files /etc/choria/ccm/keys && touch /tmp/site/files/{a.sh,b.conf,other}
    manifest /tmp/site/m.yaml <<'M'
- file: {name: /srv/list, content: "{{ concat(glob('files/*.sh'), glob('files/*.conf')) | join(' ') }}"}
- file: {name: /srv/asked, content: "{{ glob(lookup('facts.pattern', '/none/*')) | join(' ') }}"}
M
    ccm bundle keygen -s /tmp/key -p /etc/choria/ccm/keys/site.pub
    ccm bundle create /tmp/site/m.yaml -o site.ccm --key /tmp/key
}

# The copy of a folder was killed while it moved its staged files into place. The run is undoable.
staged() {
    mkdir files www && echo old | tee www/{a,p} && echo new | tee files/{a..p}
    manifest m.yaml <<<'- file: {name: /srv/www, ensure: directory, source: files, recurse: true}'
    says SIGKILL strace -P /srv/www -e inject=/^renameat:when=4:signal=KILL ccm apply --undoable m.yaml
}

# The release's role for Compose has started a project. The roles for git and ufw have cases in tests/cases/upgrade.
compose() {
    fake_compose
    mkdir shop && printf 'services:\n  web: {image: web}\n  db: {image: db}\n' >shop/compose.yaml
    mount --bind "/compat/$release/roles" /tools/roles
    manifest m.yaml <<<'- apply: {name: /tools/roles/compose, data: {compose_path: /srv/shop}}'
    ccm apply m.yaml
}
