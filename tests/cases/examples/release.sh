# Installs examples/release from a web server, upgrades, meets a damaged download, and goes back without the server.
# Right: systemd runs the version in the data, and the old one while the new one cannot be verified.
# Tier: slow
. "$LIB/systemd.sh"
need python3 systemctl
arch=$(dpkg --print-architecture); mkdir www; install -m 666 /dev/null /srv/started
echo 'data: {downloads: "http://127.0.0.1:8080", checksums: {' >sums
for version in 1.2.0 1.3.0 1.4.0; do
    mkdir -p hello-$version/bin; tarball=www/hello-$version-linux-$arch.tar.gz
    printf '#!/bin/sh\necho %s $(id -un) >>/srv/started\nexec sleep 900\n' $version >hello-$version/bin/hello
    chmod 755 hello-$version/bin/hello; tar czf $tarball hello-$version
    echo "  \"$version\": {$arch: \"$(sha256sum <$tarball | cut -c-64)\"}," >>sums
done
echo damaged >>$tarball
python3 -m http.server -b 127.0.0.1 -d www 8080 >/dev/null 2>&1 & server=$!
within 10 bash -c ': </dev/tcp/127.0.0.1/8080' 2>/dev/null || fail "setup: no server"
boot_systemd
version() { { cat sums; echo "  }, version: \"$1\"}"; } >data.yaml; }
site=(/checkout/examples/release/manifest.yaml --hiera data.yaml)
has_started() { [ "$(xargs </srv/started)" = "$*" ]; }
started() { within 5 has_started "$@" && systemctl -q is-active hello || fail "started: $(cat /srv/started), expected $*"; }

version 1.2.0; applies "${site[@]}" --noop; applies "${site[@]}"; stable "${site[@]}"
started 1.2.0 hello; systemctl -q is-enabled hello || fail "not enabled"
version 1.3.0; applies "${site[@]}"; stable "${site[@]}"
started 1.2.0 hello 1.3.0 hello
version 1.4.0; exits 4 ccm apply "${site[@]}" >out.txt 2>&1 && grep -q checksum out.txt || fail "damaged: $(cat out.txt)"
started 1.2.0 hello 1.3.0 hello
kill $server
version 1.2.0; applies "${site[@]}"; stable "${site[@]}"
started 1.2.0 hello 1.3.0 hello 1.2.0 hello
