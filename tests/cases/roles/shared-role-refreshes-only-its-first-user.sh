# The roles web and mail both apply the role tls, and reload when its certificate changes.
# Right: both reload.
mkdir -p site/{tls,web,mail}
manifest site/tls/manifest.yaml <<<'- file: [/srv/cert.pem: {ensure: present, content: new}]'
for role in web mail; do
    manifest site/$role/manifest.yaml <<END
- apply: [../tls: {}]
- exec: [touch /run/$role: {refreshonly: true, subscribe: ["file#/srv/cert.pem"]}]
END
done
manifest site/manifest.yaml <<<'- apply: [web: {}, mail: {}]'
echo old >/srv/cert.pem
applies site
[ -e /run/web ] && [ -e /run/mail ] || fail "the certificate has changed, and a daemon was not reloaded"
