# Folders belong to www-data, and to a package's account in /etc.
# Right: no warning.
. "$LIB/capture.sh"
useradd -r broker; install -d -o broker /etc/broker; install -d -o www-data /srv/www
captures /etc/broker /srv/www
! grep 'add user#' said.txt || fail "a needless warning"
stable site
