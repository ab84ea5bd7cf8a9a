# Scripts repeat the passwords of a Compose file, a private .env and a file of one word. Other values that look secret are ordinary words.
# Right: git gets no password, and the site changes nothing. A file that only shares an ordinary word or an address stays a plain copy.
. "$LIB/capture.sh"
put /srv/app/compose.yaml 644 services: '  db:' '    environment:' '      MYSQL_ROOT_PASSWORD: Vq7mXc2LpR9tWz4h' '      POSTGRES_PASSWORD: postgres'
put /srv/app/.env 600 API_TOKEN=Hk3sLm8dQw1zXc5v SORT_KEY=configuration
put /srv/app/db_password.txt 644 Zr6tYu2iOp9aSd4f
put /srv/app/backup.sh 755 'mysqldump -uroot -pVq7mXc2LpR9tWz4h app'
put /srv/app/ping.sh 755 'curl -u ann:Hk3sLm8dQw1zXc5v example.org'
put /srv/app/restore.sh 755 'mysql -pZr6tYu2iOp9aSd4f'
put /srv/app/both.sh 755 PASSWORD=Nb5vCx1zLk8jHg3f 'mysql -pNb5vCx1zLk8jHg3f'
put /srv/app/secrets.yaml 644 'nas: Jd4kPw7eRt2yBn6m # the share' 'host: 192.168.1.100' \
    'broker: raspberrypi4.local' 'url: http://192.168.1.20:8123/' 'lan: 192.168.1.0/24' 'hook: https://example.org/Wb3n' 'wifi: my.phrase.2027' \
    'notify: pbul://o.Gn4Kk8Zz1Pp0Qq7W'
put /srv/app/url.env 644 $'DB_PASSWORD=Gf8hQa3sWe5dTy1u\t# old' 'URL=postgres://ann:{Tm2kRf6yDc8uPq5s@db/app'
put /srv/app/phrase 600 Cx9vLo4iKm7jUh2n
for secret in Jd4kPw7eRt2yBn6m Gf8hQa3sWe5dTy1u Cx9vLo4iKm7jUh2n '{Tm2kRf6yDc8uPq5s' \
    https://example.org/Wb3n my.phrase.2027 pbul://o.Gn4Kk8Zz1Pp0Qq7W; do put "/srv/app/use-$((++scripts)).sh" 755 "mysql -p$secret"; done
put /srv/app/README 644 'The configuration of postgres at 192.168.1.100.' 'See raspberrypi4.local or http://192.168.1.20:8123/ in 192.168.1.0/24.'
captures /srv/app; stable site
exits 1 grep -rlE --exclude=secrets.yaml 'Vq7m|Hk3s|Zr6t|Nb5v|Jd4k|Gf8h|Cx9v|Tm2k|Wb3n|Gn4K|phrase.2027' site said.txt || fail "git gets a password"
grep -q 'backup.sh .*repeats a secret' said.txt || fail "no reason is given: $(cat said.txt)"
cmp -s {,site/files}/srv/app/README && [ -e site/files/srv/app/compose.yaml.templ ] || fail "too much is secret"
