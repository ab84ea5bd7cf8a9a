# A manifest reads `prot` with a default, and nothing reads `port`.
# Right: the wrong port is not written.
. "$LIB/printed-data.sh"
prints '{{ Data.prot ?? 80 }}'; add_data '{port: 8080}'
ends 1 ccm check m.yaml; prints_nothing missing-name
