# Three scripts set a variable in a way that the guess misses, and then use ${NAME} as a password.
# Right: only secrets.yaml has the values.
. "$LIB/capture.sh"
put /srv/app/dump.sh 755 'PW=hush-one' 'mysqldump --password="${PW}" wiki'
put /srv/app/push.sh 755 'PAT=hush-two' 'git push https://bot:${PAT}@example.org/notes'
put /srv/app/load.sh 755 ': "${DB_PASS:=hush-three}"' 'mysql --password="${DB_PASS}" wiki'
captures /srv/app
[ "$(grep -rl hush site)" = site/secrets.yaml ] || fail "for git: $(grep -rl hush site/files)"
