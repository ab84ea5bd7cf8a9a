# Only their folders protect three files: a dot file of a home, and two in other closed folders.
# Right: only secrets.yaml has them.
. "$LIB/capture.sh"
useradd -m keeper; chmod 700 /home/keeper
files='/home/keeper/.config/app/login /home/keeper/docker/closed/login /etc/wireguard/phone'
for file in $files; do put $file 644 hush; done
chmod 700 /home/keeper/docker/closed /etc/wireguard
captures $files
[ "$(grep -rl hush site)" = site/secrets.yaml ] || fail "a private file is among the copies"
