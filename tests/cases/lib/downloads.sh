# A web server, and files to download from it.
WEB=http://127.0.0.1:8080
mkdir -p www

# web: serves ./www at $WEB, with entity tags.
web() { need busybox; quietly busybox httpd -p 127.0.0.1:8080 -h www; }
# noise FILE BYTES: writes random bytes. The date is fixed, so files of one size get the same entity tag.
noise() { head -c "$2" /dev/urandom >"$1"; touch -d 2020-01-01 "$1"; }
# wants FILE: m.yaml downloads www/app to /srv/app, and demands the checksum of this file.
wants() { manifest <<<"- file: [/srv/app: {ensure: present, source: '$WEB/app', checksum: '$(sha256sum <"$1" | cut -c -64)'}]"; }
# installs FILE: the run must succeed, and /srv/app must equal this file.
installs() { applies; cmp -s "$1" /srv/app || fail "$1 is not installed"; }
