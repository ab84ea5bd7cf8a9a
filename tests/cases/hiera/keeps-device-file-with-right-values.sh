# A device has its own file of data, with a quoted number.
# Right: both files are written.
. "$LIB/printed-data.sh"
prints '{{ Data.rack }}'; add_shared 'all.yaml, /etc/device.yaml'; echo 'data: {rack: none}' >all.yaml
echo 'data: {rack: "010"}' >/etc/device.yaml
applies; has_text /etc/net up; has_text /etc/out 010
