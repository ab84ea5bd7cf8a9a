# The cookbook's certificate, on a used machine whose systemd runs nginx. Later the certificate has only ten days left.
# Right: a TLS client trusts the first certificate, and sees the new one after the next run.
# Tier: slow
. "$LIB/recipes.sh"
. "$LIB/systemd.sh"
need nginx openssl curl
used_machine
systemd_with nginx.service
[ -s /etc/machine-id ] || echo 0123456789abcdef0123456789abcdef >/etc/machine-id
CERTIFICATE=/etc/nginx/gate.crt
served() { openssl s_client -connect 127.0.0.1:443 </dev/null 2>/dev/null | openssl x509 2>/dev/null; }
is_served() { served | cmp -s - $CERTIFICATE; }
is_trusted() { curl -s --noproxy '*' --cacert $CERTIFICATE --resolve gate.lan:443:127.0.0.1 -o /dev/null https://gate.lan/; }

recipe cookbook 'A certificate that renews itself'
watch; power_on; quietly systemctl start nginx
follow
holds within 10 is_served; holds is_trusted; has_modes 600 /etc/nginx/gate.key

quietly openssl req -x509 -key /etc/nginx/gate.key -subj /CN=gate.lan -days 10 -out $CERTIFICATE
quietly systemctl reload nginx; holds within 10 is_served
follow
holds within 10 is_served; holds is_trusted
holds openssl x509 -checkend $((80 * 86400)) -noout -in $CERTIFICATE >/dev/null
power_off
changed_only "$PENDING" 'added /etc/nginx/@(gate.crt|gate.key|conf.d/gate.conf)' '@(added|content) /var/log/nginx/*' 'added /var/lib/nginx/*'
