# 4 MiB are free. A run replaces 5 small files, one of 3.3 MiB, and 40 more small files.
# Right: it succeeds.
. "$LIB/ext4.sh"
card -m 0
copies() { for name; do echo "- file: [/srv/$name: {source: ${name%%[0-9]*}}]"; done; }
revise() { head -c 30000 /dev/urandom >small; head -c 3400000 /dev/urandom >large; }
copies small{1..5} large small{6..45} | manifest
revise; applies; sync -f /srv
free=$(df --output=avail -k /srv | tail -n 1); quietly fallocate -l $((free - 4096))K /srv/filler
revise; applies; quietly cmp large /srv/large; quietly cmp small /srv/small45
