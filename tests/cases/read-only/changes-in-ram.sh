# The root is an overlay on RAM, as after "Overlay File System" in raspi-config, or all of it is RAM, as on a diskless Alpine.
# Right: a run warns once if the next boot loses its changes. A container, an initramfs, a data disk and a run without changes get no warning.
. "$LIB/ram.sh"
changes() { printf '%s\n' "- file: [$1: {content: $RANDOM-$RANDOM}]" "${@:2}" | manifest; applies; }
changes /etc/motd; unwarned
touch /srv/kept; ln -s /srv/kept /etc/linked
in_ram /etc /var/lib
manifest <<<'- file: [/etc/motd: {content: new}, /etc/issue: {content: new}]'
applies --noop m.yaml; unwarned
applies --remount / m.yaml; [ "$(grep level=WARN out.txt | grep -c 'keeps its changes in RAM')" = 1 ] || fail "not one warning: $(cat out.txt)"
cp m.yaml same.yaml; allows '[changes-in-ram]'; stable same.yaml; unwarned; rm /etc/motd; applies; unwarned
changes /srv/data; unwarned
ends 0 ccm ensure line new --path /etc/linked --line new; unwarned; has_text /srv/kept new
changes /run/flag '- exec: ["true": {}]'; unwarned
ends 0 ccm ensure file /etc/issue absent; warned RAM
mkdir -p /var/lib/card/etc; ends 0 ccm ensure --root /var/lib/card file /etc/motd --content new; unwarned

cp -a /etc /ram/copy; quietly mount --bind /ram/copy /etc
changes /etc/motd; unwarned
mkdir /etc/lbu; echo '#!/bin/sh' | install /dev/stdin /usr/local/bin/lbu
changes /etc/motd; warned '`lbu commit -d`'
changes /etc/motd '- exec: [env LBU_MEDIA=usb lbu commit -d: {refreshonly: true, subscribe: ["file#*"]}]'; unwarned
