# A role removes the *.old files of an image, one of which its caller has just made. Some names are not UTF-8.
# Right: the role sees the image at its turn. Such a name is an error only if it matches.
need busybox
busybox_system disk; mkdir role disk/srv; touch /srv/host.old disk/srv/a.old disk/srv/$'\xff.txt'; ln -s nowhere disk/srv/link.old
manifest <<'END'
- exec: [/bin/touch /srv/new.old: {}]
- apply: [role: {}]
END
manifest role/manifest.yaml <<'END'
- file: {name: "{{ Item }}", each: "{{ glob('/srv/*.old') }}", ensure: absent}
END
applies --root disk m.yaml
[ "$(ls disk/srv)" = $'\xff.txt' ] && [ -e /srv/host.old ] || fail "wrong files: $(ls disk/srv)"
touch disk/srv/$'\xff.old'; refuses 4 'is not UTF-8' --root disk m.yaml
