# An overlay has the script of a debug shell, and the manifest switches it off for shipped devices. The site is applied twice.
# Right: the next boot does not start it, and a further run changes nothing.
. "$LIB/numbered-scripts.sh"
scripts_only
script overlay/etc/init.d/S50console console consoled 101
manifest <<'END'
- file: [/: {ensure: directory, source: overlay, recurse: true}]
- service: [console: {ensure: stopped, enable: false}]
END
applies; applies
boot; ! runs consoled 101 || fail "the boot starts the disabled service; /etc/init.d has $(ls /etc/init.d)"
stable
