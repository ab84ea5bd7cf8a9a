# One site is built into a Debian image with SOURCE_DATE_EPOCH: from two folders, from a tarball and from a bundle.
# The builds differ in time, in time zone, and in the passwords that only commands and package scripts see.
# Right: all images have equal files, apart from the logs and caches of apt and dpkg, and none has today's date, a password or a path of the builder.
# The first boot does the refreshes that waited, and only those.
# Evidence: https://reproducible-builds.org/specs/source-date-epoch/, docs/reference/root.md
# Tier: slow
. "$LIB/debconf.sh"
asks vault password:password
script postinst <<<'db_get vault/password; echo "${#RET} $SOURCE_DATE_EPOCH" >/etc/vault; db_set vault/password ""'
mkdir -p site/{roles/board,overlay/sub,templates,app/bin} /etc/choria/ccm/keys /etc/config
quietly dpkg-deb -Znone -b vault site/vault.deb
echo tool >site/app/bin/tool && tar czf site/app.tar.gz -C site app
echo '#!/bin/sh' | install /dev/stdin site/overlay/script
echo copied >site/overlay/sub/file && echo 'for [[ Data.name ]]' >site/templates/motd
printf '[Service]\nExecStart=/bin/true\n[Install]\nWantedBy=multi-user.target\n' >site/pump.service
printf 'config interface lan\n' >/etc/config/network
install -D /dev/null /usr/share/zoneinfo/Test/Board && printf TZif >/usr/share/zoneinfo/Test/Board
manifest site/roles/board/manifest.yaml <<'EOF'
- file: [/etc/board: {ensure: present, content: x}]
- exec:
    - defaults: {provider: shell, refreshonly: true, subscribe: ["file#/etc/board"]}
    - ": {{ Data.token }}; echo role >>/etc/ran": {}
    - ": {{ Data.token }}; echo role-boot >>/etc/ran": {control: {unless: "lookup('facts.offline', false)"}}
EOF
manifest site/roles/late.yaml <<<'- exec: ["echo late >>/etc/ran": {provider: shell, creates: /etc/ran}]'
manifest site/manifest.yaml <<'EOF'
- hostname: [pump7: {}]
- timezone: [Test/Board: {}]
- sysctl: [net.ipv4.ip_default_ttl: {value: "33"}]
- module: [tun: {}]
- mount: [/data: {device: LABEL=data, fstype: ext4}]
- swap: [/swapfile: {size: 1M}]
- uci: [network.lan.ipaddr: {value: 192.168.7.1}]
- group: [pumps: {}]
- user:
    - pi: {password: $6$salt$hash, groups: [pumps], authorized_keys: [ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIJ1mRQBBl2kCnT0cOwYVXbMwNsJv3w2b0Jc0K9uJp0aa pi]}
    - pump: {system: true}
- file:
    - /opt/overlay: {ensure: directory, source: overlay, recurse: true}
    - /etc/systemd/system/pump.service: {ensure: present, source: pump.service, parents: true}
    - /etc/pump.json: {ensure: present, into: json, values: {rate: 3}}
- line: [/etc/hosts: {line: 192.168.7.1 pump7}]
- link: [/etc/pump: {target: /opt/app}]
- scaffold: [/opt/rendered: {ensure: present, source: templates}]
- archive: [/opt/app.tar.gz: {ensure: present, url: app.tar.gz, owner: root, group: root, extract_parent: /opt, creates: /opt/app/bin/tool}]
- cron: [tidy: {schedule: "1 2 * * *", command: /bin/true}]
- package: [vault: {ensure: present, source: vault.deb, answers: {vault/password: "{{ Data.password }}"}}]
- service: [pump: {ensure: running, enable: true}]
- exec:
    - defaults: {provider: shell, refreshonly: true, subscribe: ["user#pi"]}
    - ": {{ Item }}; echo each >>/etc/ran": {each: "{{ Data.passwords }}"}
    - twin: {command: ./script, cwd: overlay}
    - twin: {command: "./script {{ Data.password }}", cwd: overlay}
    - ": {{ Data.password }}; echo boot >>/etc/ran": {control: {unless: "lookup('facts.offline', false)"}}
- apply:
    - roles/board: {data: {token: "{{ Data.password }}"}}
    - roles/late.yaml: {control: {unless: "lookup('facts.offline', false)"}}
EOF
echo 'data: {name: pump7}' >>site/manifest.yaml
secrets() { (umask 077 && echo "data: {password: plain-$1-a, passwords: [plain-$1-b, plain-$1-c]}" >secret.yaml); }
cp -r site other-folder && tar czf site.tar.gz -C site .
quietly ccm bundle keygen -s site.key -p /etc/choria/ccm/keys/site.pub
quietly ccm bundle create site -o site.ccm --key site.key --counter 1
# build NUMBER SOURCE: makes the image diskNUMBER, and lists its new files in NUMBER.txt.
build() {
    mkdir -p "/run/$1"/{upper,work} "disk$1"
    mount -t overlay overlay -o "lowerdir=/,upperdir=/run/$1/upper,workdir=/run/$1/work" "disk$1" || { echo "needs overlayfs"; exit 77; }
    secrets "$1"
    SOURCE_DATE_EPOCH=1700000000 applies --root "disk$1" --hiera secret.yaml "$2"
    (cd "/run/$1/upper" && find . \( -path ./var/log -o -path ./var/cache/apt -o -path ./var/lib/ccm/bundles \) -prune -o \
        -printf '%p %y %m %U:%G %l\n' -type f -exec sha256sum {} +) | sort >"$1.txt"
    found=$(grep -rlE "plain-$1|ccm-outer|$PWD|$(date +%F)" "/run/$1/upper" --exclude-dir={log,apt})
    [ -z "$found" ] || fail "a secret, a path of the builder or today's date is in $found"
    diff 1.txt "$1.txt" >diff.txt || fail "$2 gives another image: $(cat diff.txt)"
}
build 1 site
[ "$(grep -cE '^(pi|pump):[^:]*:19675:' disk1/etc/shadow)" = 2 ] || fail "not the date of the build: $(tail -n 2 disk1/etc/shadow)"
has_text disk1/etc/vault '9 1700000000'
sleep 1
TZ=XXX-14 build 2 "$PWD/other-folder/manifest.yaml"
build 3 site.tar.gz
build 4 site.ccm
SOURCE_DATE_EPOCH=1700000000 stable --root disk4 --hiera secret.yaml site.ccm
[ "$(xargs <disk4/etc/ran)" = 'each each role' ] || fail "the builds have run: $(cat disk4/etc/ran)"
# The first boot, with new passwords.
secrets 5 && cp -r site secret.yaml "$(command -v ccm)" disk1/srv && chmod 600 disk1/srv/secret.yaml
sed -i '/- service:/d' disk1/srv/site/manifest.yaml
for _ in first second; do ends 0 chroot disk1 /srv/ccm apply --hiera /srv/secret.yaml /srv/site; done
[ "$(xargs <disk1/etc/ran)" = 'each each role boot role-boot' ] || fail "after the boot: $(cat disk1/etc/ran)"
