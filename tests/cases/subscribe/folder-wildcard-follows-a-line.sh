# As in docs/reboots.md, a command subscribes to file#/boot/firmware/*. Later, the user adds a `line` for config.txt.
# Right: the command runs once, as the dry run predicts.
. "$LIB/counted.sh"
mkdir -p /boot/firmware; echo 'root=/dev/sda2 quiet' >/boot/firmware/cmdline.txt; echo '[all]' >/boot/firmware/config.txt
strict <<'END'
- file:
    - /boot/firmware/cmdline.txt: {into: words, values: {quiet: {}}}
- line:
    - /boot/firmware/config.txt: {line: dtparam=i2c_arm=on}
- exec:
    - echo x >>/srv/refreshed: {provider: shell, refreshonly: true, subscribe: ["file#/boot/firmware/*"]}
END
applies --noop --format report m.yaml; grep -q 'would.*exec#echo' out.txt || fail "the dry run predicts no refresh"
applies; stable; has_text /srv/refreshed x
