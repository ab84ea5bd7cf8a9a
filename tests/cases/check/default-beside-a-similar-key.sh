# A router has `wan_if`, which nothing reads yet, and no fixed `wan_ip`.
# Right: the default is used.
. "$LIB/printed-data.sh"
prints '{{ Data.wan_ip ?? "dhcp" }}'; add_data '{wan_if: eth0}'
applies; has_text /etc/out dhcp
