# A shared file has `dns_doh`. The manifest reads the optional `dns_dot` as an index, as the error and the manual advise.
# Right: the default is used.
. "$LIB/printed-data.sh"
prints '{{ Data["dns_dot"] ?? "off" }}'; add_shared all.yaml; echo 'data: {dns_doh: "on"}' >all.yaml
applies; has_text /etc/out off
