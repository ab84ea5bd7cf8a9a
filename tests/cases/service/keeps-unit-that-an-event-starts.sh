# Enables a unit without [Install] that only udev or a failure starts. The manifest does not want it running.
# Right: the run succeeds.
. "$LIB/systemd.sh"
boot_systemd; unit modem.service '[Service]' 'ExecStart=/bin/sleep infinity'
manifest <<<'- service: [modem: {enable: true, ensure: unmanaged}]'
applies; stable
