# Only the mode 0700 of the home protects a VPN's login and a script with a password. The guess finds neither.
# Right: only secrets.yaml has them.
. "$LIB/capture.sh"
useradd -m keeper; chmod 700 /home/keeper
put /home/keeper/docker/vpn/login.txt 644 keeper hush-one
put /home/keeper/docker/backup.sh 755 'mysqldump -uroot -phush-two wiki'
captures /home/keeper/docker user#keeper
[ "$(grep -rl hush site)" = site/secrets.yaml ] || fail "for git: $(grep -rl hush site/files)"
