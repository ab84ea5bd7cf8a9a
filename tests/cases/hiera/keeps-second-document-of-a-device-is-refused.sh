# A device's own file has its value in a second document, so no resource reads the slip.
# Right: the value of the earlier file is not written.
. "$LIB/printed-data.sh"
prints '{{ Data.rack }}'; add_shared 'all.yaml, /etc/device.yaml'; echo 'data: {rack: none}' >all.yaml
printf '%s\n' 'data: {}' --- 'data: {rack: b}' >/etc/device.yaml
prints_nothing second-document
