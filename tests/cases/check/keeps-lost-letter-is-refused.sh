# A name has lost a letter: where it is read with a default, in an override, and in a later shared file.
# Right: the wrong port is not written.
. "$LIB/printed-data.sh"
prints '{{ Data.listen_prt ?? 80 }}'; add_data '{listen_port: 8080}'; prints_nothing listen_prt
prints '{{ Data.listen_port }}'; add_data '{listen_port: 80}'
printf '%s\n' 'hierarchy: {order: [all]}' 'overrides: {all: {listen_prt: 8080}}' >>m.yaml; prints_nothing listen_prt
prints '{{ Data.listen_port }}'; add_shared 'all.yaml, group.yaml'
echo 'data: {listen_port: 80}' >all.yaml; echo 'data: {listen_prt: 8080}' >group.yaml; prints_nothing listen_prt
