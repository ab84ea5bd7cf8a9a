# A new file gets the serial number, which only root can read in /sys.
# Right: everybody can read the file.
quietly mount -t tmpfs -o mode=755 none /sys/class; mkdir -p /sys/class/dmi/id; (umask 377; echo S123 >/sys/class/dmi/id/product_serial)
manifest <<'END'
- file: [/etc/serial: {content: "{{ trim(file('/sys/class/dmi/id/product_serial')) }}\n"}]
END
applies; has_text /etc/serial S123; has_modes 644 /etc/serial
