# Readable files have secrets in XML, PHP and headers, and one private file is too large.
# Right: no secret is among the copies, similar files stay there, and the large file gets a warning.
. "$LIB/capture.sh"
card old
put old/etc/app/icecast.xml 644 '<auth><admin-password>hush1</admin-password></auth>'
put old/etc/app/wp-config.php 644 "define( 'DB_PASSWORD', 'hush2' );"
put old/etc/app/proxy 644 'proxy_set_header Authorization "Bearer hush3";'
put old/etc/app/api 644 'proxy_set_header X-Api-Key hush4;'
put old/etc/app/db_password.txt 644 hush5
put old/etc/app/plain.key 644 'fastcgi_pass 127.0.0.1:9000;' 'PublicKey = abc=' '<password></password>' 'echo "Bearer $1"' '# a bearer token'
put old/etc/app/redis.conf 640 "$(seq 20000)"
captures --root old /etc/app
exits 1 grep -r hush site/files said.txt || fail "a secret is in a copy or in the output"
cmp {old,site/files}/etc/app/plain.key || fail "a file without secrets is not copied"
grep -q 'redis.conf is left out, so' said.txt || fail "no warning: $(cat said.txt)"
stable --root old site
