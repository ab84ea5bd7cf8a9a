# Moves Podman's storage. Its files are TOML, but end in .conf.
# Right: the values get their quotes.
. "$LIB/toml.sh"
rm -rf /etc/containers; file=/etc/containers/storage.conf
manifest <<<"- file: [$file: {parents: true, into: ini, values: {storage: {driver: overlay, graphroot: /data/containers}}}]"
applies; stable
has_toml $file "{'storage': {'driver': 'overlay', 'graphroot': '/data/containers'}}"
