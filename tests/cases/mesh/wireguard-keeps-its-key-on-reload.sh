# wg-quick@mesh0 is reloaded: by hand after the first run that brings the drop-in, and by a subscription.
# Right: the interface still has its private key. Without it, no machine of the mesh reaches this one.
. "$LIB/wireguard.sh"
has_key() { [ "$(wg show mesh0 public-key)" = "$own" ] || fail "$1, the key of the interface is $(wg show mesh0 public-key)"; }
nas=$(new_key)
mesh nas 2 "$nas"
rm -r /etc/systemd/system/wg-quick@mesh0.service.d
quietly systemctl daemon-reload; quietly systemctl start wg-quick@mesh0
mesh nas 2 "$nas"
quietly systemctl reload wg-quick@mesh0; has_key "after a reload by hand"
manifest <<'END'
- service:
    - wg-quick@mesh0: {enable: true, on_change: reload, subscribe: ["file#/etc/wireguard/mesh0.conf"]}
END
mesh nas 2 "$nas" laptop 3 "$(new_key)"; has_key "after the subscription"
