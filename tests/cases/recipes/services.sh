# The cookbook's recipes for services, on a used machine whose systemd runs an old unit, sshd and nginx.
# Right: the daemons use the new settings, and all else stays.
# Tier: slow
. "$LIB/recipes.sh"
. "$LIB/systemd.sh"
need sshd ssh nginx curl
used_machine
systemd_with ssh.service nginx.service
ssh-keygen -A >/dev/null; [ -s /etc/machine-id ] || echo 0123456789abcdef0123456789abcdef >/etc/machine-id
# running SERVICE: begins to watch a machine on which this service runs.
running() { watch; power_on; quietly systemctl start "$1"; }
main_process() { systemctl show -P MainPID "$1"; }

recipe cookbook 'Install a unit, and wait for its port'
app() { printf '%s\n' '[Service]' "ExecStart=$(command -v busybox) httpd -f -p 127.0.0.1:$1 -h /srv/drop" '[Install]' WantedBy=multi-user.target; }
app 8000 >/etc/systemd/system/app.service; app 8080 >app.service
mkdir /etc/systemd/system/app.service.d; unit app.service.d/local.conf '[Service]' User=ann
running app
follow
holds test "$(curl -s --noproxy '*' http://127.0.0.1:8080/notes) $(systemctl is-enabled app)" = 'notes enabled'
edited /etc/systemd/system/app.service "-$(app 8000 | grep Exec)" "+$(app 8080 | grep Exec)"
power_off; changed_only "$PENDING" 'added /etc/systemd/system/multi-user.target.wants?(/app.service)'

recipe cookbook 'Give a password to a service'
password='a$b c\d#e'\''f'; printf 'data:\n  password: |-\n    %s\n' "$password" >>m.yaml
unit backup.service '[Service]' Type=oneshot EnvironmentFile=/etc/default/backup 'ExecStart=/bin/sh -c "printenv PASSWORD >/run/password"'
watch; power_on
follow
quietly systemctl start backup; has_text <(inside cat /run/password) "$password"; has_modes 600 /etc/default/backup
power_off; changed_only 'added /etc/default/backup'

# methods: prints how the running sshd lets ann log in.
methods() {
    ssh -F /dev/null -o UserKnownHostsFile=/dev/null -o StrictHostKeyChecking=no -o PreferredAuthentications=none ann@127.0.0.1 2>&1 |
        sed -n 's/.*Permission denied (\(.*\)).*/\1/p'
}
offers() { [ "$(methods)" = "$1" ]; }
recipe cookbook 'Change sshd safely'
echo 'PasswordAuthentication yes' >/etc/ssh/sshd_config.d/50-cloud-init.conf
running ssh; holds within 10 offers publickey,password
follow
holds within 10 offers publickey
power_off; changed_only "$PENDING" 'added /etc/ssh/sshd_config.d/10-site.conf'

# An upgrade has kept the sshd_config of a release without drop-ins. The run fails until the user does what the message says.
recipe cookbook 'Change sshd safely'
printf '%s\n' 'PasswordAuthentication yes' 'KbdInteractiveAuthentication no' >/etc/ssh/sshd_config
running ssh
refuses 4 'add an `Include` at the top' m.yaml
include='Include /etc/ssh/sshd_config.d/*.conf'
sed -i "1i $include" /etc/ssh/sshd_config; quietly systemctl restart ssh
follow
holds within 10 offers publickey
power_off; changed_only "$PENDING" 'added /etc/ssh/sshd_config.d/10-site.conf' 'content /etc/ssh/sshd_config'

# An earlier drop-in wins, so no run may succeed.
recipe cookbook 'Change sshd safely'
sed -i "1i $include" /etc/ssh/sshd_config
echo 'PasswordAuthentication yes' >/etc/ssh/sshd_config.d/00-provider.conf
running ssh
for _ in first second; do refuses 4 00-provider.conf m.yaml; done
power_off; changed_only "$PENDING" 'added /etc/ssh/sshd_config.d/10-site.conf'

site() { echo "server { listen 127.0.0.1:$1; return 200 $2; }"; }
serves() { [ "$(curl -s --noproxy '*' "http://127.0.0.1:$1/")" = "$2" ]; }
site 8001 old >/etc/nginx/conf.d/shop.conf; site 8002 wiki >/etc/nginx/conf.d/wiki.conf
NGINX_FILES=('@(added|content) /var/log/nginx/*' 'added /var/lib/nginx/*')

recipe cookbook 'Reload or restart services when files change (handlers)'
manifest <<END
- file: [/etc/nginx/conf.d/shop.conf: {ensure: present, content: "$(site 8001 new)\n"}]
- service: [nginx: {$(quoted on_change:), $(quoted subscribe:)}]
END
running nginx; process=$(main_process nginx)
follow
holds within 10 serves 8001 new; holds serves 8002 wiki; holds test "$(main_process nginx)" = "$process"
power_off; changed_only "$PENDING" 'content /etc/nginx/conf.d/shop.conf' "${NGINX_FILES[@]}"

recipe cookbook 'Validate several files together'
mkdir conf.d; echo wrong >conf.d/shop.conf
running nginx
refuses 4 'unexpected end of file' m.yaml
holds diff -r $BEFORE/etc/nginx/conf.d /etc/nginx/conf.d
site 8001 new >conf.d/shop.conf
follow
holds within 10 serves 8001 new
power_off; changed_only "$PENDING" 'content /etc/nginx/conf.d/shop.conf' 'removed /etc/nginx/conf.d/wiki.conf' 'added /etc/nginx/new.@(conf|d|d/shop.conf)' "${NGINX_FILES[@]}"
