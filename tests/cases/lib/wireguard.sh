# The machine gw of a mesh, with the real systemd and wg-quick@.service. $own is its public key.
. "$LIB/systemd.sh"
. "$LIB/wireguard-quick.sh"
cp /lib/systemd/system/wg-quick* /run/
# The parameters of the network belong to the case, so units may write them.
BEFORE_SYSTEMD='mount --bind /proc/sys/net /proc/sys/net; mount -o remount,bind,rw /proc/sys/net' boot_with_journal
cp /run/wg-quick* /lib/systemd/system/; quietly systemctl daemon-reload

# mesh [NAME NUMBER KEY]...: applies a record with gw and these machines to gw, whose manifest is m.yaml if that exists.
mesh() {
    printf 'machines:\n  gw: {address: 10.20.0.1, %swireguard: {public_key: "%s", endpoint: "127.0.0.1:51820", listen_port: 51820}}\n' \
        "$([ ! -e m.yaml ] || echo 'manifest: m.yaml, ')" "$own" >mesh.yaml
    printf '  %s: {address: 10.20.0.%s, wireguard: {public_key: "%s", nat: true}}\n' "$@" >>mesh.yaml
    ends 0 ccm mesh apply --node gw
}
