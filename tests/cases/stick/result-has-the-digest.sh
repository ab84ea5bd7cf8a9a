# The maker wants to know from a result which bundle the device has run.
# Right: the first line is that of 0.9.0, and the second has the SHA-256 of the signed index, also after a failure.
. "$LIB/stick.sh"
begins_with() {
    head -n 3 /srv/sticks/sda/results/*.txt >head.txt
    has_text head.txt "$1 on $(uname -n)
digest $(tar -xOf /srv/sticks/sda/site.ccm bundle.index | sha256sum | cut -c -64)
file site.ccm"
}
bundle 1; is_applied OK 1; begins_with 'OK: version 1'
plug 'reading writing OK'; begins_with 'OK: version 1'
bundle 2 '- exec: [test -e /missing: {}]'; is_applied FAILED 2; begins_with 'FAILED: version 2'
