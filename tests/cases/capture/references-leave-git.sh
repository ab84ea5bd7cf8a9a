# The user has already taken the passwords out of some files, which only refer to them.
# Right: these files are plain copies.
. "$LIB/capture.sh"
put /srv/app/url.yaml 644 'DATABASE_URL: postgres://app:${DB_PASSWORD}@db/app'
put /srv/app/compose.yaml 644 'environment:' '  - POSTGRES_PASSWORD=${DB_PASSWORD}'
put /srv/app/configuration.yaml 644 'mqtt:' '  password: !secret mqtt_password'
put /srv/app/quoted.yaml 644 'environment:' '  - "PASSWORD=${DB_PW}"' 'token: "${API_TOKEN}"'
put /srv/app/secrets.yaml 644 --- '# None yet'
captures /srv/app
diff -rq /srv/app site/files/srv/app || fail "not plain copies: $(grep ^secret said.txt)"

# These are more than references.
rm -r site
put /srv/app/default.yaml 644 'url: postgres://app:${DB_PASSWORD}@db/app' 'login: ${DB_PASSWORD:-hush}'
put /srv/app/suffix.env 644 'PASSWORD=${DB_PASSWORD}hush'
put /srv/app/comment.yaml 644 'password: !secret mqtt # hush'
for end in hush /hush '",hush"' "'  hush'"; do put "/srv/app/joined${#end}.sh" 644 'env A=1 PASSWORD="${DB_PASSWORD}"'"$end run"; done
put /srv/app/opened.sh 644 'env A=1 PASSWORD=${DB_PASSWORD}" hush" run'
put /srv/app/apostrophe.sh 644 "env A=\"it's\" PASSWORD=\${DB_PASSWORD}' hush' run"
put /srv/app/both.env 644 DB_PASSWORD=hush 'URL=postgres://app:${DB_PASSWORD}@db/app'
put /srv/app/Dockerfile 644 'ENV DB_PASSWORD hush' 'ENV URL postgres://app:${DB_PASSWORD}@db/app'
put /srv/app/mixed.env 644 TOKEN=hush1 SALT=hush2 'URL=postgres://app:${DB_PASSWORD}@db/app'
captures /srv/app; stable site
through_git
! grep -rq hush clone || fail "in git: $(grep -rl hush clone)"
