# A device has a key in keys/ for its stick. cron applies an unsigned tarball from a server, with data from there.
# Right: that goes on.
. "$LIB/web.sh"
. "$LIB/marked-site.sh"
. "$LIB/local-sshd.sh"
serve; trust_key; site stick; sign site.ccm; applies site.ccm
site tarball; tar czf /srv/site.tgz site; echo 'data: {word: server}' >/srv/data.yaml
applies $WEB/site.tgz --hiera $WEB/data.yaml; has_text /etc/mark server
