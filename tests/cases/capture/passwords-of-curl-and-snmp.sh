# The user captures scripts that give curl a password, and OpenWrt's settings of SNMP.
# Right: git gets none of these passwords. Variables, and words that only resemble them, stay in a plain copy.
. "$LIB/capture.sh"
count=0
for line in 'curl -u ann:hunter x' 'a=$(/usr/bin/curl -fsSu "ann:hunter" x)' 'curl -uann:hunter x' "curl x --user 'ann:\$hunter'" \
    $'curl -s \\\n  -u \\\n  ann:hunter x' 'test: ["CMD", "curl", "-u", "ann:hunter"]' 'CURL_OPTIONS="-u ann:hunter"' \
    'curl -u hunter: x' 'curl -u "Ann Lee:hunter" x' 'curl -d "a | b" -u ann:hunter x' \
    'curl --proxy-user "$name:hunter" x' 'curl -u "ann:${1:-hunter}" x'; do
    put /srv/app/$((++count)).sh 755 "$line"
done
put /srv/app/snmpd 644 'config com2sec public' "	option secname 'ro'" "	option community 'hunter'"
put /srv/app/plain 644 'curl -u "ann:$1" x' 'curl -u "$LOGIN" x' 'curl --negotiate -u : x' 'curl --user-agent a:b --url http://x' \
    'curl -u ann http://x' 'curl x | docker run -u 1000:1000 a' 'docker run -u 1000:1000 a' 'community 65000:1'
captures /srv/app; through_git
exits 1 grep -r hunter clone || fail "git has a password"
cmp /srv/app/plain clone/files/srv/app/plain && grep -rq secname clone || fail "too much is secret"
mv /srv/app /srv/old; applies site; same /srv/old /srv/app
