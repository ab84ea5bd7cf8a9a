# The user raises a version, and forgets its checksum. cron applies the manifest again and again.
# Right: each run fails with the checksum that was found, but only two download the file, and one more after six hours.
# The record is private, and has no address or secret.
. "$LIB/downloads.sh"
. "$LIB/traffic.sh"
RECORD=/run/ccm-refused-downloads
web; noise www/app 200000; noise good 200000; found=$(sha256sum <www/app | cut -c -64)
WEB=http://user:s3cret@127.0.0.1:8080 wants good; sed -i "s|/app'|/app?token=s3cret', headers: {X-Key: s3cret}|" m.yaml
runs() { for count; do downloads "$count" www/app refuses 4 "$found"; done; }
umask 0
runs 1 1 0 0
grep -q $RECORD out.txt || fail "the record is not named: $(cat out.txt)"
has_modes 600 $RECORD
exits 1 grep -E '127\.|app|user|s3cret' $RECORD && exits 1 grep s3cret out.txt || fail "an address or secret is shown"
rm $RECORD; runs 1 1 0

unshare --time true || { echo "needs time namespaces"; exit 77; }
ccm() { unshare --time --fork --boottime $((minutes * 60)) ccm "$@"; }
minutes=350; runs 0
minutes=360; runs 1 0
# The repair keeps the entity tag.
cp -p good www/app; runs 0
minutes=720; installs good
[ ! -e $RECORD ] || fail "the record stays"
