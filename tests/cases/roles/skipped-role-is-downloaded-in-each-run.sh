# A role on a server sets a board up once, and `control` skips it from then on. The manifest also has a sweep.
# Right: ccm asks the server again only if the sweep would remove a file or change an owner, and then spares the role's seed.
# Tier: slow
need busybox; mkdir -p www files /etc/config; echo "config defaults" >/etc/config/firewall
busybox httpd -f -vv -p 127.0.0.1:8099 -h www 2>>requests.log &
listens 8099
downloads() { [ "$(grep -cE 'url:|GET ' requests.log)" = "$1" ] || fail "$sweep: $(grep -cE 'url:|GET ' requests.log) downloads, not $1"; : >requests.log; }
manifest www/setup.yaml <<<'- file: [/srv/app/key: {ensure: present, content: x, replace: false, owner: root}]'
ROLE="- apply: ['http://127.0.0.1:8099/setup.yaml': {control: {unless: \"fileExists('/srv')\"}}]"
for sweep in 'file: [/srv/app: {ensure: directory, source: files, recurse: true, purge: true}]' \
    'scaffold: [/srv/app: {ensure: present, source: files, purge: true}]' \
    'file: [/srv/app: {ensure: directory, recurse: true, owner: daemon}]'; do
    for resources in "$ROLE"$'\n'"- $sweep" "- $sweep"$'\n'"$ROLE"; do
        manifest <<<"$resources"$'\n- file: [/srv/app/other: {ensure: present, owner: root}]'
        rm -rf /srv/app; echo 1 >files/a; applies; echo 2 >files/a; applies; stable; downloads 0
        touch /srv/app/{key,stray}; applies; downloads 1
        has_text <(find /srv/app -user root \( -name key -o -name stray \)) /srv/app/key
    done
done
sweep='uci: ["firewall.@rule": {purge: true}]'
manifest <<<"$ROLE"$'\n'"- $sweep"; stable; downloads 0
sweep='package: [not-installed: {ensure: absent, autoremove: true}]'
manifest <<<"$ROLE"$'\n'"- $sweep"; applies --noop m.yaml; downloads 0

# Without the role, the purge goes on, but says so.
manifest <<<"$ROLE"$'\n- file: [/srv/app: {ensure: directory, source: files, recurse: true, purge: true}]'
rm www/setup.yaml; refuses 0 'its files are not protected'; has_text <(ls /srv/app) a
