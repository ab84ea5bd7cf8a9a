# A command of the site creates a symlink in its folder, to a file of the machine. A later resource reads it.
# Right: that works on each road, since the link has not travelled.
. "$LIB/overlay.sh"
with_links; also 'exec: [ln -sf /etc/hostname name: {in_folder: true}]' 'file: [/srv/a: {source: name}]'
for road in tarball bundle ssh; do rm -f /srv/a; ends 0 send $road; has_text /srv/a "$(cat /etc/hostname)"; done
