# A file with `replace: false` gets a token that is given only once. Another template has the text <nil> on purpose.
# Right: later runs need no token, and change nothing.
echo 'token={{ Data.token }}' >join.templ
echo 'ignore {{ Data.daemon }}: error="<nil>"' >filter.templ
manifest <<'END'
- file:
    - /srv/join.conf: {ensure: present, replace: false, content: "{{ template('join.templ') }}"}
    - /srv/filter: {ensure: present, content: "{{ template('filter.templ') }}"}
END
echo 'data: {daemon: dockerd}' >>m.yaml
echo 'data: {token: once}' >first.yaml
works --hiera first.yaml m.yaml
stable
has_text /srv/join.conf token=once; has_text /srv/filter 'ignore dockerd: error="<nil>"'
