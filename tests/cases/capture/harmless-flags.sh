# The user captures a script whose words only resemble secrets.
# Right: it stays a plain copy.
. "$LIB/capture.sh"
put /srv/app/run.sh 755 '# Basic IPv6 settings' 'serve --key /etc/ssl/a.key --token "$1"' 'mysql --password --host db' 'mkdir -p out' \
    'adduser --disabled-password ann' 'psql --no-password wiki' 'mysql --skip-password wiki' 'play --ask-pass site' \
    'openssl req -newkey rsa:4096' 'openssl req -key server.key' 'serve --key server.pem'
captures /srv/app
cmp /srv/app/run.sh site/files/srv/app/run.sh || fail "not a plain copy"
