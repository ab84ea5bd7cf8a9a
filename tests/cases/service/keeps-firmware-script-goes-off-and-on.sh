# The script belongs to the firmware, and the site only switches it off, and later on.
# Right: each state survives a boot, and is stable.
. "$LIB/numbered-scripts.sh"
scripts_only
script /etc/init.d/S50console console consoled 101
manifest <<<'- service: [console: {ensure: stopped, enable: false}]'
applies; stable; boot; ! runs consoled 101 || fail "the boot starts it"
manifest <<<'- service: [console: {ensure: unmanaged, enable: true}]'
applies; stable; boot; runs consoled 101 || fail "the boot does not start it"
