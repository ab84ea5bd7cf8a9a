# Two paths differ only in punctuation. The user changes a password, and captures again.
# Right: each file keeps its own value, and nothing in git depends on a password.
. "$LIB/capture.sh"
put /srv/app/a-b/.env 644 TOKEN=hush-one
put /srv/app/a/b.env 644 TOKEN=hush-two
captures /srv/app; stable site; mv site first
put /srv/app/a/b.env 644 TOKEN=hush-three
captures /srv/app; stable site
diff -r -x secrets.yaml first site || fail "a new password changes the files in git"
