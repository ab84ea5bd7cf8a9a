# As in docs/reboots.md, a command subscribes to file#/boot/firmware/*. Later, the user adds a `line` for config.txt.
# Right: a plain warning names the subscription to add, in the dry run too. The command does not run, and the next run is silent.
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
warns() { grep level=WARN out.txt | grep -i subscri | grep -qF line#/boot/firmware/config.txt; }
applies --noop m.yaml; warns || fail "the dry run is silent"
applies; warns || fail "the run is silent"
stable; ! warns && [ ! -e /srv/refreshed ] || fail "a needless warning, or a refresh"
