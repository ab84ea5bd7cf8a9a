# The overlay has sticky folders. One exists on the machine with 755, and one is a source itself. The site's own folder is sticky too.
# Right: each road gives the modes of a local run.
. "$LIB/overlay.sh"
mkdir -m 1777 site/overlay/{spool,old} site/drop; mkdir -m 1770 site/overlay/cron; mkdir -m 1700 site/overlay/own; echo x >site/drop/file
also 'file: [/srv/drop: {ensure: directory, source: drop, recurse: true}]' \
    "file: [/srv/list: {content: \"{{ join(glob('drop/*'), ' ') }}\"}]"
chmod 1777 site; cp site/{manifest,lone}.yaml
for TOP in '' site/lone.yaml; do for road in folder tarball bundle ssh; do
    rm -rf /out /srv/*; mkdir -p /out/old
    arrives $road; same_tree; has_modes 1777 /srv/drop; has_text /srv/list drop/file
done; done
