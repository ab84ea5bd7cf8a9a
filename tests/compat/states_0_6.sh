# As states.sh, which is sourced first, for what ccm stores since 0.6.0.

# A site with secrets in the names of a command and of two subscribers, and in the data of a role.
# The first subscriber works at once. The others need /srv/late, and each adds a line to a file there.
secret_site() {
    mkdir -p site/role
    echo 'data: {one: test-only-1, two: test-only-2}' >site/secrets.yaml
    manifest site/role/manifest.yaml <<'M'
- file: {name: "/srv/{{ Data.id }}", alias: own, ensure: present}
- exec: {name: "echo {{ Data.word }} >>/srv/late/role", provider: shell, refreshonly: true, subscribe: ["file#own"]}
M
    manifest site/manifest.yaml <<'M'
- file: {name: /srv/conf, ensure: present, content: "new\n"}
- exec: {name: "echo {{ Data.one }} >/srv/made", provider: shell, creates: /srv/made}
- exec:
    - defaults: {provider: shell, refreshonly: true, subscribe: ["file#/srv/conf"]}
    - echo {{ Data.one }} >>/srv/ran: {}
    - echo {{ Data.two }} >>/srv/ran: {control: {if: "fileExists('/srv/late')"}}
    - echo x >>/srv/late/follower: {subscribe: ["exec#echo {{ Data.one }} >/srv/made"]}
- apply: {name: role, each: [a, b], data: {id: "{{ Item }}", word: "{{ Item }}-{{ Data.two }}"}}
M
    sed -i '1a\  secrets: [secrets.yaml]' site/manifest.yaml
}

# The refreshes of that site are due.
redacted() {
    secret_site
    ends 4 ccm apply site
}

# image plain, image reproducible: the machine is an image, whose build has left those refreshes due.
image() {
    secret_site
    [ "$1" = plain ] || export SOURCE_DATE_EPOCH=1700000000
    mkdir -p /disk/{bin,etc,srv} && cp /etc/{passwd,group} /disk/etc && cp /bin/busybox /disk/bin/sh
    for library in $(ldd /bin/busybox 2>/dev/null | grep -o '/[^ ]*'); do install -D "$library" "/disk$library"; done
    # --root needs a mount point at /, which a chroot lacks.
    mkdir /tmp/builder && mount --rbind / /tmp/builder
    ends 4 chroot /tmp/builder ccm apply --root /disk /srv/site
    test -s /disk/srv/ran
    cp -R /disk/{srv,var} /
}

# The power has failed during the agent's trial of a bundle. Each kind of step of a fresh start has worked before.
fresh_start() {
    init_system systemd
    mkdir -p site www /etc/choria/ccm/keys
    echo gw >/etc/hostname
    age-keygen -o /etc/choria/ccm/identity
    ccm bundle keygen -s test-only.key -p /etc/choria/ccm/keys/site.pub
    cp change.yaml site/manifest.yaml
    ccm bundle create site -o www/gw.ccm --key test-only.key
    busybox httpd -f -p 127.0.0.1:80 -h www &
    soon listens 80
    printf 'manifests: ["http://127.0.0.1/{{ Facts.host.info.hostname }}.ccm"]\nconfirm_within: 1h\n' >/etc/choria/ccm/agent.yaml
    one_boot 'with_init agent & soon says trial ccm history'
}

# An open trial has written /etc/hostname as a plain file. The kernel had the name by-dhcp.
renamed() {
    init_system systemd
    echo gw >/etc/hostname && hostname by-dhcp
    manifest m.yaml <<<'- file: {name: /etc/hostname, ensure: present, content: "new\n"}'
    one_boot 'mount -t proc proc /proc; in_one_boot apply --confirm-within 1h m.yaml'
}

# The machine nas has left the mesh, but `wg set` has failed. So the interface, which is the file `live`, still has that peer.
wireguard() {
    mkdir -p bin /etc/wireguard /var/run
    machine() { echo "  $1: {address: 10.20.0.$2, wireguard: {public_key: '$(printf %032d "$2" | base64)', endpoint: '127.0.0.$2:4000'}}"; }
    { echo machines:; machine gw 1; machine web 2; machine nas 3; } >mesh.yaml
    ccm mesh apply --node gw
    cp /etc/wireguard/mesh0.conf live
    # In place of wireguard-tools 1.0. The case upgrade/wireguard-backlog has the real program.
    cat >bin/wg <<'M' && chmod +x bin/wg
#!/bin/sh
[ "$1" != showconf ] || exec cat /srv/live
echo "$*" >>/srv/log/wg && cp /etc/wireguard/mesh0.conf /srv/live
M
    sed -i /nas:/d mesh.yaml
    ends 4 ccm mesh apply --node gw
}

# A bundle purges /srv/www. It was made without .gitmodules, while the submodule www/theme was not checked out.
submodule() {
    mkdir -p /tmp/site/www/theme www/theme /etc/choria/ccm/keys
    echo old >www/theme/style && echo page >/tmp/site/www/index
    printf '[submodule "theme"]\n\tpath = www/theme\n\turl = ../theme\n' >/tmp/site/.gitmodules
    echo '.git*' >/tmp/site/.ccmignore
    manifest /tmp/site/manifest.yaml <<<'- file: {name: /srv/www, ensure: directory, source: www, recurse: true, purge: true}'
    ccm bundle keygen -s /tmp/key -p /etc/choria/ccm/keys/site.pub
    ccm bundle create /tmp/site -o site.ccm --key /tmp/key
}
