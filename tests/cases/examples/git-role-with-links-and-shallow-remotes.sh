# examples/roles/git runs as root. Its folder is a link, and its remote is a shallow mirror that skips commits.
# Right: the link of another user is refused, that of root is followed, and the checkout follows the mirror.
# Tier: slow
. "$LIB/git-role.sh"
OWNER=root URL=/srv/mirror APP=/home/ann/app
mirror() { rm -rf $URL; install -d -o ann $URL; quietly as_ann git clone --bare --depth 1 file:///srv/up $URL; chown -R root $URL; }
mirror; mkdir /srv/empty; as_ann ln -s /srv/empty $APP
wants main; refuses 4 'link of another user'; [ -z "$(ls -A /srv/empty)" ] || fail "root's folder was filled"
APP=/srv/link; ln -s empty $APP; deploys main 1
publish version 2; publish version 3; mirror; deploys main 3
