# dmi PRODUCT BOARD PRODUCT_SERIAL BOARD_SERIAL: this machine is a PC with these fields.
dmi() {
    [ -e /sys/mock ] || { quietly mount -t tmpfs none /sys; mkdir -p /sys/{mock,class/dmi/id}; }
    for file in product_name board_name product_serial board_serial; do echo "$1" >/sys/class/dmi/id/$file; shift; done
}
