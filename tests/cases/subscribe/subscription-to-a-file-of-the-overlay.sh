# A command subscribes to a file that only the overlay brings.
# Right: the check accepts that, and only a change of that file refreshes the command.
. "$LIB/overlay-revisions.sh"
put overlay/etc/camera.conf fps=25; put overlay/etc/banner one
manifest <<'END'
- file: [/: {ensure: directory, source: overlay, recurse: true}]
- exec:
    - load: {provider: shell, command: "cat /etc/camera.conf >>/run/loaded", refreshonly: true, subscribe: ["file#/etc/camera.conf"]}
END
applies; ends 0 ccm check --deny-warnings m.yaml
put overlay/etc/banner two; applies
put overlay/etc/camera.conf fps=10; applies
[ "$(xargs </run/loaded)" = 'fps=25 fps=10' ] || fail "loaded: $(xargs </run/loaded)"
