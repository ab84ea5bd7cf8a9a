# The user disables services on an image that has never booted: its /etc/machine-id says "uninitialized".
# Right: they are still disabled after the first boot, at which systemd enables every unit that no preset disables. So are the units in their `Also`.
# Evidence: https://github.com/armbian/build/issues/6264; machine-id(5), "first boot semantics"
need systemctl
units=disk/usr/lib/systemd/system
mkdir -p disk/{etc/systemd/system,bin,sbin} $units && ln -s usr/lib disk/lib
touch disk/lib/systemd/systemd && install /dev/null disk/bin/systemctl && ln -s /lib/systemd/systemd disk/sbin/init
unit() { printf '%s\n' '[Install]' 'WantedBy=multi-user.target' "${@:2}" >"$units/$1"; }
unit avahi.service Also=avahi.socket; unit avahi.socket; unit off.service; unit getty@.service DefaultInstance=tty1; unit web.service
systemctl -q --root disk enable avahi getty@tty1
enabled() { [ "$(find disk/etc/systemd/system -type l -printf '%f\n' | sort | xargs)" = "$*" ] || fail "enabled: $(find disk/etc/systemd/system -type l), not $*"; }
manifest <<<'- service: [avahi: {enable: false}, off: {enable: false}, getty@tty1: {enable: false}, missing: {enable: false}, web: {enable: true}]'

# A system that has booted needs no preset.
cp -a disk booted; echo 0123456789abcdef0123456789abcdef >booted/etc/machine-id
applies --root booted m.yaml
[ ! -e booted/etc/systemd/system-preset ] || fail "a preset for a system that has booted"

echo uninitialized >disk/etc/machine-id
applies --undoable --root disk m.yaml
ends 0 ccm undo --root disk
enabled avahi.service avahi.socket getty@tty1.service
[ ! -e disk/etc/systemd/system-preset ] || fail "the undo leaves a preset"

applies --root disk m.yaml; stable --root disk m.yaml
# This is what process 1 does at a first boot.
systemctl -q --root disk --preset-mode enable-only preset-all
enabled web.service

# Fedora's first boot also disables.
install -D /dev/stdin disk/usr/lib/systemd/system-preset/99-default.preset <<<'disable *'
manifest <<<'- service: [off: {enable: true}, web: {enable: true}]'
applies --root disk m.yaml
systemctl -q --root disk preset-all
enabled off.service web.service

# A service and the socket in its `Also` are to differ. Each has its own line, so the runs converge.
rm disk/usr/lib/systemd/system-preset/99-default.preset
manifest <<<'- service: [avahi: {enable: true}, avahi.socket: {enable: false}]'
applies --root disk m.yaml; stable --root disk m.yaml
manifest <<<'- service: [avahi: {enable: false}, avahi.socket: {enable: true}]'
applies --root disk m.yaml; stable --root disk m.yaml
systemctl -q --root disk --preset-mode enable-only preset-all
enabled avahi.socket off.service web.service
