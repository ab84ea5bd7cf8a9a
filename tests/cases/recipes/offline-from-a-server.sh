# As docs/offline.md says, a tarball is applied from a web server, and then uploaded to NATS and applied from there.
# Right: each way installs the site's file. Only the context of NATS stays behind.
# Tier: slow
. "$LIB/recipes.sh"
. "$LIB/nats-server.sh"
need nats busybox
rm ~/.config/nats/context/CCM.json; rm -f /etc/motd
# The `nats` command creates this folder at its first start.
mkdir -p ~/.local/share/nats/cli/plugins
# `watch` copies /tmp.
quietly mount -t tmpfs none /tmp
mkdir site web; manifest site/manifest.yaml <<<'- file: [/etc/motd: {content: Welcome}]'; tar czf web/site.tgz site
busybox httpd -p 127.0.0.1:8099 -h web; listens 8099; server

recipe offline 'From a server'
mapfile -t commands < <(grep http excerpt.txt)
follow
has_text /etc/motd Welcome
changed_only 'added /etc/motd'

recipe offline 'From a server'
cp /case/web/site.tgz .
mapfile -t commands < <(sed '/http/d; s/example.net/127.0.0.1/' excerpt.txt)
follow
has_text /etc/motd Welcome
changed_only 'added /etc/motd' 'added /root/.config/nats/*'
