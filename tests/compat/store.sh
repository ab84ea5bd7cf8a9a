# Makes ccm store what every release stores. record.sh runs this in an empty machine. states.sh has the rest.
config=/etc/choria/ccm
mkdir -p $config/{keys,facts.d} /etc/{cron.d,modules-load.d,config} /var/{lib/opkg,opkg-lists} bin site templates www
echo 'root:x:0:0::/root:/bin/sh' >/etc/passwd
echo 'root:x:0:' >/etc/group
echo '127.0.0.1 localhost' >/etc/hosts
echo '{"url": "nats://127.0.0.1:4222"}' >context.json
busybox httpd -f -p 127.0.0.1:80 -h www &
soon listens 80

# What the administrator writes.
echo '{"a": "json", "b": "json"}' >$config/facts.json
echo 'b: yaml' >$config/facts.yaml
echo 'c: folder' >$config/facts.d/c.yaml
echo 'require_signature: false' >$config/policy.yaml
echo 'D=env' >.env
echo 'data: {e: hiera}' >.hiera
echo '{{ Facts.a }} {{ Facts.b }} {{ Facts.c }} {{ Environ.D }} {{ Data.e }}' >inputs.template
ccm ensure file /srv/inputs --content "$(cat inputs.template)"

# Keys, bundles, their version, and a backup.
ccm bundle keygen -s test-only.key -p $config/keys/site.pub
manifest site/manifest.yaml <<<'- file: {name: /srv/version, ensure: present, source: version, backup: true}'
for n in 1 2; do
    echo $n >site/version
    ccm bundle create site -o www/site.$n.ccm --key test-only.key --counter $n --node gw
    ccm apply www/site.$n.ccm
done

# Marks and entries in the files of other programs.
manifest marks.yaml <<'M'
- file: {name: /etc/hosts, ensure: present, into: block, content: "192.0.2.1 first\n"}
- file: {name: /etc/hosts, alias: second, ensure: present, into: block, content: "192.0.2.2 second\n"}
- cron: {name: tidy, ensure: present, schedule: "1 2 * * *", command: "/bin/date +%s"}
- sysctl: {name: net.ipv4.ip_forward, ensure: present, value: "1"}
- module: {name: tun, ensure: present}
- mount: {name: /srv/www, ensure: present, device: LABEL=data, fstype: ext4}
M
manifest table.yaml <<<'- cron: {name: report, ensure: present, schedule: "3 4 * * *", command: /bin/true}'
rmdir /etc/cron.d && mkdir /etc/crontabs
echo '5 6 * * * /bin/foreign' >/etc/crontabs/root
ccm apply table.yaml
mv /etc/crontabs crontabs && mkdir /etc/cron.d
without_kernel ccm apply marks.yaml

# The record of a scaffold.
echo plain >templates/a.txt
echo unformatted >templates/b.conf
printf '#!/bin/sh\necho formatted >"$1"; touch /tmp/formatted\n' >bin/format && chmod +x bin/format
manifest scaffold.yaml <<<'- scaffold: {name: /srv/made, ensure: present, source: templates, post: ["*.conf": "/srv/bin/format {}"]}'
ccm apply scaffold.yaml

# A refresh that is due.
manifest refresh.yaml <<'M'
- file: {name: /srv/table, ensure: present, content: a}
- exec: {name: /bin/rm /srv/ready, refreshonly: true, subscribe: ["file#/srv/table"]}
M
says 'Failed Resources: 1' ccm apply refresh.yaml

# Saved events.
ccm session new --directory session
ccm ensure --session session exec /bin/true --alias worked
says failed ccm ensure --session session exec /bin/false

# Data on NATS, the region of a mesh, and the version of a download.
start_nats && nats=$!
ccm registration init --max-age 876000h
ccm registration create --cluster c --protocol http --service web --address 192.0.2.1 --port 80 --ttl never -A zone=a
echo '{suffix: mesh.example, machines: {gw: {address: 192.0.2.3, modules: [network]}}}' >mesh.yaml
ccm mesh publish FLEET --key test-only.key
ccm mesh publish PLAIN
ccm apply obj://FLEET/gw.ccm
manifest download.yaml <<<'- file: {name: /srv/copy, ensure: present, source: "obj://PLAIN/gw.yaml"}'
ccm apply download.yaml

# The time that a certificate has proved.
openssl req -x509 -newkey ed25519 -nodes -days 1 -subj /CN=test-only -keyout tls.pem -out tls.pem \
    -addext subjectAltName=IP:127.0.0.1 -addext basicConstraints=CA:FALSE
openssl s_server -quiet -WWW -accept 127.0.0.1:443 -cert tls.pem -key tls.pem &
soon listens 443
manifest www/true.yaml <<<'- exec: {name: /bin/true}'
SSL_CERT_FILE=tls.pem ccm apply https://127.0.0.1/www/true.yaml

# The mark of package lists that could not be refreshed. This opkg only answers questions.
cat >bin/opkg <<'M' && chmod +x bin/opkg
#!/bin/sh
echo "$*" >>/tmp/opkg.log
case $1 in info | status) cat /var/lib/opkg/status ;; *) exit 1 ;; esac
M
touch /var/lib/opkg/status
manifest package.yaml <<<'- package: {name: tree, ensure: latest, provider: opkg, refresh: 24h}'
touch -d @86400 /var/opkg-lists/base /var/opkg-lists
says failed ccm apply package.yaml
echo 'Package: tree' >/var/opkg-lists/base
printf 'Package: tree\nVersion: 1\nStatus: install user installed\nArchitecture: all\n\n' >/var/lib/opkg/status

# The cache of the agent, its files in /run, and its last order. Without /proc, it starts its
# workers by its own name.
echo 'data: {word: cached}' >www/data.yaml
manifest www/m.yaml <<<'- file: {name: /srv/word, ensure: present, content: "{{ Data.word }}"}'
cat >$config/agent.yaml <<'M'
manifests: [http://127.0.0.1/site.2.ccm, obj://FLEET/gw.ccm, http://127.0.0.1/m.yaml]
external_data_url: http://127.0.0.1/data.yaml
monitor_port: 9100
M
printf '#!/bin/sh\ntee /tmp/order.$$ | ccm "$@"\n' >/tmp/worker && chmod +x /tmp/worker
umount /proc
(exec -a /tmp/worker ccm agent 2>/tmp/agent.log) & agent=$!
soon grep -q 'Applied.*m.yaml' /tmp/agent.log
ls -d /run/ccm* >run-files
kill $agent $nats && wait $agent $nats
mount -t proc proc /proc
grep -h '"job":"apply".*"source":"[^"]*m.yaml' /tmp/order.* | head -1 >apply.order
grep -h '"job":"fetch".*"source":"obj:' /tmp/order.* | head -1 >fetch.order

# A run that is killed while it overwrites a mount point. Last, since the next run repairs it.
echo old >mounted && mount --bind mounted mounted
says SIGKILL strace -P /srv/mounted -e inject=write:signal=KILL ccm ensure file /srv/mounted --content new
