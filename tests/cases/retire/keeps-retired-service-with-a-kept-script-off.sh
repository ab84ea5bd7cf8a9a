# A site drops a service whose script belongs to the firmware.
# Right: the script stays, but the boot does not start it.
. "$LIB/numbered-scripts.sh"
. "$LIB/retire.sh"
scripts_only
script /etc/init.d/S60preview preview previewd 101
revision 'adopt: ["service#preview"]' <<<'- service: [preview: {}]'; applies
revision <<<'- file: [/etc/camera.conf: {content: x}]'; applies
ls /etc/init.d/*preview >/dev/null || fail "the script is gone"
boot; ! runs previewd 101 || fail "the daemon runs"
