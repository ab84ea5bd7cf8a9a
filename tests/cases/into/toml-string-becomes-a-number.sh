# Sets a port that containerd keeps as a string, and quotes it in the manifest. containerd refuses a number there.
# Right: the value stays a string.
. "$LIB/toml.sh"
printf '[cri]\n  stream_server_port = "0"\n' >/srv/config.toml
manifest <<<'- file: [/srv/config.toml: {into: ini, values: {cri: {stream_server_port: "10010"}}}]'
applies; stable
has_toml /srv/config.toml "{'cri': {'stream_server_port': '10010'}}"
