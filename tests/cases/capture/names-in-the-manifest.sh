# The user has forgotten what was captured, and runs the first line of the manifest.
# Right: that gives the same site. The order of the names does not matter.
. "$LIB/capture.sh"
put "/srv/ann's \$app/a" 644 one; put /srv/share/data 644 two; put /srv/tool/.git/config 644 three
printf 'SQLite format 3\0\20\0\377' >/srv/tool/settings.db
captures user#root /srv/tool/settings.db /srv/tool/.git /srv/tool file#/srv/share "/srv/ann's \$app"
ends 0 sh -c "$(sed -n '1s/^# //p' site/manifest.yaml) -o again"
diff -r site again || fail "the comment gives another site"
