# A trial downloads a file that arrives steadily, but takes longer than the trial's time. In other trials, the server stops sending, or never ends.
# Right: the steady download is finished. The others are ended, and their runs are undone.
# Tier: slow
. "$LIB/timer.sh"
need systemctl python3
cat >server.py <<'END'
import http.server, time
class Handler(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        pieces, pause = self.path[1:].split("/")
        self.send_response(200)
        if pieces != "999999":
            self.send_header("Content-Length", pieces)
        self.end_headers()
        for _ in range(int(pieces)):
            self.wfile.write(b"x")
            time.sleep(float(pause))
server = http.server.ThreadingHTTPServer(("127.0.0.1", 8080), Handler)
open("listens", "w").close()
server.serve_forever()
END
python3 server.py 2>server.log &
within 60 test -e listens || fail "setup: $(cat server.log)"
write() { manifest <<<"- file: [/srv/conf: {content: '$1'}, /srv/app: {source: 'http://127.0.0.1:8080/$1'}]"; }
echo old >/srv/conf
for path in 2/9999 999999/0.1; do
    write $path; ends 143 ccm apply --confirm-within 3s m.yaml
    has_text /srv/conf old
done
steady() {
    write "$(($1 * 10))/0.2"; applies --confirm-within "$1s" m.yaml
    ends 0 ccm confirm
    [ "$(wc -c </srv/app)" = $(($1 * 10)) ] || fail "the download is cut off"
}
with_enough_time 3 steady
