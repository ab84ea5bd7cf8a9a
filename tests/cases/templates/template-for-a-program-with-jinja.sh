# The configuration of a home automation has Jinja of its own, so the user chooses jet. Another template is JSON.
# Right: the check passes, and the other programs' braces are copied.
jinja="{% if is_state('sun.sun', 'above_horizon') %}day{% else %}{{ states('sensor.moon') }}{% endif %}"
printf 'port: [[ Data.port ]]\nstate: "%s"\n' "$jinja" >home.jet
echo '{"http": {"port": {{ Data.port }}, "log": {"level": "info"}}}' >app.templ
manifest <<'END'
- file:
    - /srv/home.yaml: {ensure: present, content: "{{ jet('home.jet') }}"}
    - /srv/app.json: {ensure: present, content: "{{ template('app.templ') }}"}
END
echo 'data: {port: 8123}' >>m.yaml
works
has_text /srv/home.yaml "port: 8123"$'\n'"state: \"$jinja\""
has_text /srv/app.json '{"http": {"port": 8123, "log": {"level": "info"}}}'
