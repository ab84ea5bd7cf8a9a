# A device has its own file of data, which `ccm check` does not read. A number in it lacks its quotes.
# Right: only the resource that prints it fails, and the network is set up.
. "$LIB/printed-data.sh"
. "$LIB/slips.sh"
prints '{{ Data.rack }}'; add_shared 'all.yaml, /etc/device.yaml'; echo 'data: {rack: none}' >all.yaml
ends 0 ccm check m.yaml
echo 'data: {rack: 010}' >/etc/device.yaml
ends 4 ccm apply m.yaml; has changed-number; has_text /etc/net up; [ ! -e /etc/out ] || fail "the wrong number is written"
