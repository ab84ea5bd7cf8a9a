# A value of a shared file has lost its indentation, and a resource reads it.
# Right: the default is not written.
. "$LIB/printed-data.sh"
printf 'data:\nport: 8080\n' >ports.yaml; prints '{{ Data.port ?? 80 }}'; add_shared ports.yaml
prints_nothing unknown-key
