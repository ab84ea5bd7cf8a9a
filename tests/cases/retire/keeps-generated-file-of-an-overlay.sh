# A command of a tarball adds a file to the overlay before the copy. So the source lacks it whenever a run starts.
# Right: that file is not retired and written again in each run.
. "$LIB/overlay-revisions.sh"
put overlay/etc/app/conf
TO=manifest.yaml revision <<END
- exec: [generate: {provider: shell, command: "echo made >overlay/etc/app/made"}]
$copy
- exec: [load: {provider: shell, command: "echo x >>/srv/loaded", refreshonly: true, subscribe: ["file#/"]}]
END
tar czf site.tgz manifest.yaml overlay; applies site.tgz; applies site.tgz; applies site.tgz
has_text /etc/app/made made; has_text /srv/loaded x
