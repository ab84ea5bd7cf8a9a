# A `post` only adds x, and the old file is readable for all.
# Right: the secret is not written there.
. "$LIB/secret-data.sh"
mkdir templates /srv/app; echo 'pw=[[ Data.password ]]' >templates/app.conf; echo old >/srv/app/app.conf
with_secrets <<<'- scaffold: [/srv/app: {source: templates, post: [{"*.conf": "chmod +x {}"}]}]'
refuses 4 'everybody can read'; has_text /srv/app/app.conf old
