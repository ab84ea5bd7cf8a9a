# A revision moves one file into a role on a server and drops another. The server is down for the first run.
# Right: that run retires nothing. The next one removes the dropped file, and never touches the moved one.
. "$LIB/retire.sh"
need python3; mkdir www
revision <<<'- file: [/srv/moved: {content: x}, /srv/dropped: {content: x}]'; applies
ln /srv/moved /srv/witness; manifest www/role.yaml <<<'- file: [/srv/moved: {content: x}]'
revision <<<'- apply: ["http://127.0.0.1:8099/role.yaml": {}]'
ends 4 ccm apply m.yaml; there /srv/{moved,dropped}
python3 -m http.server -b 127.0.0.1 -d www 8099 >/dev/null 2>&1 &
listens 8099
applies; gone /srv/dropped
[ /srv/moved -ef /srv/witness ] || fail "the moved file was removed in between"
