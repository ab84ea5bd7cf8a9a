# cloud-init applies a site from a server, 20 seconds after the boot. That server answers 12 seconds late.
# Right: ccm waits, and applies the site. cloud-init never runs the command again.
# Tier: slow
. "$LIB/late-server.sh"
manifest <<<'- file: [/srv/ready: {content: "yes"}]'
serve_after 12
ends 0 booted 20 ccm apply http://127.0.0.1:8080/site.tgz
has_text /srv/ready yes
