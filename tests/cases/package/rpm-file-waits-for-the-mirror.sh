# An offline site has an .rpm. All that it recommends is installed already, or is another file of the site.
# Right: dnf asks no mirror, since a silent one would cost two minutes.
# Tier: system
. "$LIB/package-mirror.sh"
check() {
    use_mirror; build site extra 2 Provides virtual; quietly dnf -y --disablerepo='*' install "$file"
    pack site second 1
    pack site tool 1 Recommends 'extra, extra >= 2, virtual, /opt/extra, second = 1-1, (none or extra), (extra and second), (none if other)'
    index main; busybox httpd -f -vv -p 127.0.0.1:8099 -h /srv/main 2>requests.log &
    listens 8099
    wants "$(from_file tool)" "$(from_file second)"; applies; has tool || fail "tool is missing"
    exits 1 grep response: requests.log || fail "dnf has asked the mirror"
}
with dnf
