# An agent asks for a value, an object, and small and large tarballs whose server has no stable ETag.
# Right: while nothing changes, nothing in the state directory is created, even for a moment.
# Tier: slow
. "$LIB/mesh.sh"
server
need python3
mkdir -p www site
says() { echo "- file: {name: /srv/$1, ensure: present, content: $2}" | manifest site/manifest.yaml; }
says kv one; { nats kv add CFG; nats kv put CFG m <site/manifest.yaml; nats kv put CFG data 'data: {a: 1}'; } >/dev/null
says obj one; { nats object add SITE; nats object put SITE site/manifest.yaml --name m -f; } >/dev/null
pack() { says $1 $2; head -c $3 /dev/urandom >site/payload; tar czf www/$1.tgz site; }
pack small one 1000; pack large one 3000000; pack tagged one 3000000
python3 - 2>access.log <<'EOF' &
import http.server, time
class Handler(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        body = open("www" + self.path, "rb").read()
        self.send_response(200)
        self.send_header("Content-Length", len(body))
        if "tagged" in self.path: self.send_header("ETag", f'"{time.time()}"')
        self.end_headers()
        self.wfile.write(body)
http.server.ThreadingHTTPServer(("127.0.0.1", 8000), Handler).serve_forever()
EOF
listens 8000
web=http://127.0.0.1:8000
cat >/etc/choria/ccm/agent.yaml <<EOF
manifests: [kv://CFG/m, obj://SITE/m, $web/small.tgz, $web/large.tgz, $web/tagged.tgz]
external_data_url: kv://CFG/data
EOF
ccm agent 2>agent.log &
within 30 test -e /srv/tagged || fail "set-up: nothing applied"
runs() { ccm agent run >out.txt 2>&1 || fail "run: $(cat out.txt)"; }
# A large source must be unpacked once more to find that its ETag means nothing.
runs; touch mark; sleep 0.1; runs; runs
written=$(find /var/lib/ccm -cnewer mark)
[ -z "$written" ] || fail "written: $written"
pack small two 1000; pack large two 3000000; pack tagged two 3000000; runs
[ "$(cat /srv/small /srv/large /srv/tagged)" = twotwotwo ] || fail "a change is missed"
