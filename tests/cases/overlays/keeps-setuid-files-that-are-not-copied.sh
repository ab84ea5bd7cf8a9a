# A shared checkout has setgid on all its files. A setuid program has a resource of its own, and a scaffold renders the site's folder.
# Right: each road applies the site, also with --manifest, and installs no file of ccm's own.
. "$LIB/overlay.sh"
install /dev/null site/overlay/script; chmod -R g+ws site; install -m 4755 /dev/null site/ping
also 'file: [/srv/ping: {source: ping, mode: "4755"}]' 'scaffold: [/srv/all: {source: .}]'
for road in tarball bundle ssh; do
    rm -rf /out /srv/*; arrives $road; has_modes 4755 /srv/ping
    [ "$(ls -A /srv/all)" = "$(ls -A site)" ] || fail "$road renders $(ls -A /srv/all)"
done
tar czf site.tgz site; applies site.tgz --manifest manifest.yaml
find site -type f | tar czf site.tgz -T -; applies site.tgz
