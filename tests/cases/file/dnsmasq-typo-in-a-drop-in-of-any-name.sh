# A drop-in of dnsmasq has a typo. Its name lacks `.conf`, or it lies in the directory of an instance of OpenWrt.
# Right: it is refused exactly if dnsmasq reads it.
need dnsmasq; mkdir -p /etc/{config,default,dnsmasq.d} /tmp/dnsmasq.cfg01411c.d; : >/etc/dnsmasq.conf
typo() { manifest <<<"- file: [$1: {content: \"adress=/nas/10.0.0.5\\n\"}]"; }
# judged PATH CONF_DIR: ccm agrees with a dnsmasq that has this `conf-dir`.
judged() {
    local code=0; echo adress=/nas/10.0.0.5 >"$1"; dnsmasq --test -C /dev/null -7 "$2" 2>/dev/null || code=4; rm "$1"
    typo "$1"; ends $code ccm apply m.yaml
    if [ $code = 0 ]; then rm "$1"; else [ ! -e "$1" ] || fail "$1 is written"; fi
}
debian=/etc/dnsmasq.d,.dpkg-dist,.dpkg-old,.dpkg-new; echo "CONFIG_DIR=$debian" >/etc/default/dnsmasq
for name in lan 10-lan.cfg lan.dpkg-old lan~ .lan; do judged /etc/dnsmasq.d/$name $debian; done
echo CONFIG_DIR= >>/etc/default/dnsmasq; judged /etc/dnsmasq.d/lan /etc/config
rm /etc/default/dnsmasq; judged /etc/dnsmasq.d/lan /etc/config
for value in '/etc/dnsmasq.d/,*.conf,*.cfg' /etc/dnsmasq.d,.cfg; do
    echo "conf-dir=$value" >/etc/dnsmasq.conf
    for name in lan lan.cfg; do judged /etc/dnsmasq.d/$name "$value"; done
done
own=/tmp/dnsmasq.cfg01411c.d
for name in lan lan.conf; do judged $own/$name $own; done
printf "config dnsmasq\n\toption confdir '%s'\n" "$own,*.conf" >/etc/config/dhcp
for name in lan lan.conf; do judged $own/$name "$own,*.conf"; done
