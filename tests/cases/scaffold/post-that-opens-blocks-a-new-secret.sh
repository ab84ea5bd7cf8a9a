# A scaffold's `post` opens a file with a secret on purpose. Then the secret changes.
# Right: the new secret is written, as after `chmod 644`.
. "$LIB/secret-data.sh"
mkdir templates; echo 'pw=[[ Data.password ]]' >templates/app.conf
with_secrets <<<'- scaffold: [/srv/app: {source: templates, post: [{"*.conf": "chmod a+r {}"}]}]'
applies; has_modes 644 /srv/app/app.conf
sed -i s/correct-horse/battery-staple/ secrets.yaml; applies; has_text /srv/app/app.conf pw=battery-staple
