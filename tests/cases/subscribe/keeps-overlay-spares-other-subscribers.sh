# The overlay changes a file outside the folder that a command follows.
# Right: the command does not run.
. "$LIB/overlay-revisions.sh"
put overlay/etc/camera.d/10-common.conf fps=25; put overlay/etc/banner one
manifest <<'END'
- file:
    - /: {ensure: directory, source: overlay, recurse: true}
    - /etc/camera.d/50-device.conf: {content: "name=north\n"}
- exec:
    - load: {provider: shell, command: "echo x >>/run/loaded", refreshonly: true, subscribe: ["file#/etc/camera.d/*"]}
END
applies; put overlay/etc/banner two; applies
[ "$(cat /run/loaded)" = x ] || fail "the command has run again"
