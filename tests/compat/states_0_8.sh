# As states.sh, which is sourced first, for what ccm stores since 0.8.0.

# A bundle builds values from its own data, a shared file and a secret. Its role builds one of its own.
built() {
    mkdir -p /tmp/site/role /etc/choria/ccm/keys
    age-keygen -o /etc/choria/ccm/identity
    echo 'data: {password: test-only}' | age -r "$(age-keygen -y /etc/choria/ccm/identity)" -o /tmp/site/secrets.age
    echo 'data: {domain: example.org, relay: "mail.{{ Data.domain }}"}' >/tmp/site/all.yaml
    manifest /tmp/site/role/manifest.yaml <<<'- file: {name: /srv/role, content: "{{ Data.address }}"}'
    echo 'data: {relay: none, port: 25, address: "{{ Data.relay }}:{{ Data.port }}"}' >>/tmp/site/role/manifest.yaml
    manifest /tmp/site/manifest.yaml <<'M'
- file: {name: /srv/home, content: "{{ Data.home }}"}
- file: {name: /srv/login, content: "{{ Data.login }}"}
- apply: {name: role, data: {port: 587}}
M
    cat >>/tmp/site/manifest.yaml <<'M'
  strict: true
  shared_data: [all.yaml]
  secrets: [secrets.age]
data:
  login: "{{ Data.user }}:{{ Data.password }}"
  home: "/home/{{ Data.user }}"
  user: pi
  password:
M
    ccm bundle keygen -s /tmp/key -p /etc/choria/ccm/keys/site.pub
    ccm bundle create /tmp/site -o site.ccm --key /tmp/key
}

# not_booted plain, not_booted reproducible: the machine is an image that was built from inside.
# The build has prepared the boot, and has left the refreshes of `secret_site` due.
not_booted() {
    secret_site
    [ "$1" = plain ] || export SOURCE_DATE_EPOCH=1700000000
    mkdir /etc/{cron.d,modules-load.d}
    manifest boot.yaml <<'M'
- hostname: {name: board}
- group: {name: staff}
- cron: {name: tidy, schedule: "1 2 * * *", command: /bin/true}
- sysctl: {name: net.ipv4.ip_forward, value: "1"}
- module: {name: tun}
- mount: {name: /srv/data, ensure: present, device: LABEL=data, fstype: ext4}
M
    ccm apply --not-booted boot.yaml
    ends 4 ccm apply --not-booted site
    test -s ran
}

# A download has had the same wrong checksum twice, a minute after the boot. /srv/run has what was in /run.
refused_download() {
    mkdir www run && serve app bad
    local checksum=$(echo new | sha256sum | cut -c -64)
    manifest m.yaml <<<"- file: {name: /srv/app, source: 'http://127.0.0.1/app', checksum: '$checksum'}"
    for _ in 1 2; do ends 4 at_uptime 60 ccm apply m.yaml; done
    cp /run/ccm-refused-downloads run
}

# A file was downloaded while the state directory was read-only. /srv/run has what was in /run.
read_only_download() {
    mkdir www run && serve app old
    manifest m.yaml <<<"- file: {name: /srv/app, source: 'http://127.0.0.1/app'}"
    read_only_state
    ccm apply m.yaml
    cp /run/ccm-downloads run
}

# An archive without a checksum was downloaded, but lacks the file of its `creates`.
unfit_archive() {
    mkdir www && echo old >/tmp/other && tar -cf www/app.tar -C /tmp other && serve app.tar
    manifest m.yaml <<<"- archive: {name: /srv/app.tar, url: 'http://127.0.0.1/app.tar', extract_parent: /srv, creates: /srv/tool}"
    ends 4 ccm apply m.yaml
}

# Two sites were captured, from paths that differ only in punctuation. The machine has then lost those files.
# Each has a repeated secret setting, and a file that is secret as a whole. original.tar.gz has the files.
captured_keys() {
    mkdir sites
    for name in a-b a_b; do
        mkdir $name
        printf 'host = db\npassword = test-only-%s\n' "$name-1" "$name-2" >$name/app.conf
        echo "test-only-$name-3" >$name/private && chmod 600 $name/private
        ccm capture -o "sites/$name" /srv/$name
    done
    # Git would drop the modes of the sites, and obey their .gitignore.
    tar -czf original.tar.gz a-b a_b && tar -czf sites.tar.gz sites
    rm -r a-b a_b sites
}

# A published bundle takes three chunks of 64 KiB.
chunks() {
    echo '{"url": "nats://127.0.0.1:4222"}' >context.json
    mkdir -p /etc/choria/ccm/keys modules/list
    chunked_list >modules/list/list
    echo 'resources: [file: {name: /srv/list, source: modules/list/list}]' >modules/list/module.yaml
    echo 'machines: {gw: {modules: [list]}}' >mesh.yaml
    start_nats && nats=$!
    ccm bundle keygen -s test-only.key -p /etc/choria/ccm/keys/site.pub
    ccm mesh publish FLEET --key test-only.key
    kill $nats && wait $nats
    rm modules/list/list
    grep -rqa '"chunks":3' nats
}
