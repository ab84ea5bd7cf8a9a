# A hierarchy chooses by the board: a PC with DMI, and then a Raspberry Pi with a device tree.
# Right: the facts have no NUL bytes, lack what cannot be read, are missing in an image, and lose against the user's own.
quietly mount -t tmpfs none /sys
manifest <<<'- file: [/etc/board: {content: "{{ Data.pin }} {{ string(Facts.host.board ?? `none`) }}"}]'
cat >>m.yaml <<'END'
  strict: true
data: {pin: 0}
hierarchy: {order: ["board:{{ lookup('facts.host.board.model', '') }}"]}
overrides: {"board:Raspberry Pi 4": {pin: 17}}
END
gives() { applies "${@:2}" m.yaml; has_text /etc/board "$1"; }
gives '0 none'

mkdir -p /sys/class/dmi/id /sys/kernel; echo '  ' >/sys/class/dmi/id/product_name; echo 'NUC7 ' >/sys/class/dmi/id/board_name
gives '0 map[model:NUC7]'

tree=/sys/firmware/devicetree/base; mkdir -p $tree
printf 'Raspberry Pi 4\0' >$tree/model; printf '0010\0' >$tree/serial-number; printf 'raspberrypi,4\0brcm,bcm2711\0' >$tree/compatible
gives '17 map[compatible:[raspberrypi,4 brcm,bcm2711] model:Raspberry Pi 4 serial:0010]'

echo 'host: {board: {compatible: [mine]}}' >own.yaml
gives '0 map[compatible:[mine] model:pump serial:0010]' --facts own.yaml --fact host.board.model=pump
gives '0 none' --not-booted
mkdir -p card/etc; applies --root card m.yaml; has_text card/etc/board '0 none'
