# The machine has a file before the site names it, with the same content. It is written again by hand. Then the site drops it.
# Right: the file stays. A stable turn never makes a thing own.
. "$LIB/retire.sh"
revision_with; applies; printf same >/etc/relay.conf
revision_with '- file: [/etc/relay.conf: {content: same}]'; applies; sleep 1; printf same >/etc/relay.conf; stable
revision_with; applies; has_text /etc/relay.conf same
