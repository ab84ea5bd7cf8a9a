# Without `strict`, a value gives its own key a default, and a value that nobody uses reads a missing key.
# Right: the run succeeds, with the default or with the given value.
manifest <<<'- file: [/srv/out: {content: "port {{ Data.port }}"}]'
echo 'data: {port: "{{ Data.port ?? 80 }}", spare: "/home/{{ Data.nobody }}"}' >>m.yaml
applies; has_text /srv/out 'port 80'
echo 'data: {port: 90}' >h.yaml; applies m.yaml --hiera h.yaml; has_text /srv/out 'port 90'
