# The capture finds no secret. As the manual says, the user moves one to "secrets.yaml, which git ignores", and commits.
# Right: git ignores that file.
. "$LIB/capture.sh"
put /etc/cron.d/ping 644 '0 3 * * * root /usr/local/bin/ping-home hush-one'
captures /etc/cron.d/ping
put site/secrets.yaml 600 'data: {ping: hush-one}'
sed -i 's/hush-one/{{ Data.ping }}/' site/files/etc/cron.d/ping
sed -i -E "s/source: (files[^ ]*)/content: \"{{ template(file('\1')) }}\"/; s/^ccm:/&\n  secrets: [secrets.yaml]/" site/manifest.yaml
stable site
through_git
[ ! -e clone/secrets.yaml ] || fail "secrets.yaml is in git"
has_text site/.ccmignore /secrets.yaml
