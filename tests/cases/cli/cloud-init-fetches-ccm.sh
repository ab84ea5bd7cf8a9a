# A machine without ccm boots with examples/cloud-init/user-data and one more command. Its web server fails once, and then redirects.
# Right: ccm is fetched and applied. A failed run and a wrong checksum reach cloud-init, and the later command still runs.
need cloud-init curl python3
mv /usr/local/bin/ccm ccm
python3 -c '
import http.server
class Handler(http.server.SimpleHTTPRequestHandler):
    answers = [503]
    def do_GET(self):
        if self.path == "/ccm":
            return super().do_GET()
        self.send_response(self.answers.pop() if self.answers else 302)
        self.send_header("Location", "/ccm")
        self.end_headers()
http.server.HTTPServer(("127.0.0.1", 8080), Handler).serve_forever()' 2>/dev/null &
listens 8080
rm -rf /etc/cloud/cloud.cfg.d
cat >/etc/cloud/cloud.cfg <<'CONFIG'
datasource_list: [NoCloud]
network: {config: disabled}
cloud_init_modules: [write-files]
cloud_config_modules: [runcmd]
cloud_final_modules: [scripts-user]
system_info: {distro: debian}
CONFIG
# boot SED-SCRIPT: the first boot, with this change of the example. Prints the status of cloud-init.
boot() {
    local seed=/var/lib/cloud/seed/nocloud stage
    rm -rf /var/lib/cloud /run/cloud-init /etc/ccm /usr/local/bin/ccm /srv/later; mkdir -p $seed
    echo 'instance-id: one' >$seed/meta-data
    sed -e 's|https://example.org|http://127.0.0.1:8080|' -e "$1" -e '$a\  - touch /srv/later' /checkout/examples/cloud-init/user-data >$seed/user-data
    for stage in 'init --local' init 'modules --mode=config' 'modules --mode=final'; do cloud-init $stage >>log 2>&1; done
    cloud-init status >out.txt
    [ -e /srv/later ] || fail "the later command did not run: $(tail -3 log)"
}
right="/$(uname -m))/s/=0*/=$(sha256sum <ccm | cut -c1-64)/"
boot "$right"
grep -q 'status: done' out.txt && grep -q Welcome /etc/ccm/motd || fail "$(cat out.txt; tail -5 log)"
boot "$right; s/owner: .*/owner: nobody-here/"
grep -q 'status: error' out.txt && [ -x /usr/local/bin/ccm ] || fail "a failed run: $(cat out.txt)"
boot ''
grep -q 'status: error' out.txt && [ ! -e /usr/local/bin/ccm ] || fail "a wrong checksum: $(cat out.txt)"
