# A daemon reads a folder. The overlay has its common settings, and a `file` adds those of the device.
# Right: a change of the overlay in that folder refreshes the subscriber of the folder, once.
. "$LIB/overlay-revisions.sh"
put overlay/etc/camera.d/10-common.conf fps=25
manifest <<'END'
- file:
    - /: {ensure: directory, source: overlay, recurse: true}
    - /etc/camera.d/50-device.conf: {content: "name=north\n"}
- exec:
    - load: {provider: shell, command: "head -1 /etc/camera.d/10-common.conf >>/run/loaded", refreshonly: true, subscribe: ["file#/etc/camera.d/*"]}
END
applies
put overlay/etc/camera.d/10-common.conf fps=10; applies
[ "$(xargs </run/loaded)" = 'fps=25 fps=10' ] || fail "exit 0, but the daemon has loaded only: $(xargs </run/loaded)"
stable
