# Data cannot use data, so each setting goes through jet(). Most are plain text, and some look like paths.
# Right: they are written as they are.
manifest <<'END'
- line: {name: "{{ Key }}", each: "{{ Data.settings }}", path: /srv/app.conf, line: "{{ Key }}={{ jet(Item) }}"}
END
cat >>m.yaml <<'END'
data:
  domain: example.org
  settings: {hosts: /etc/hosts, image: library/nginx:1.27, log: logs/error.log, relay: "mail.[[ Data.domain ]]"}
END
touch /srv/app.conf
works
has_text /srv/app.conf $'hosts=/etc/hosts\nimage=library/nginx:1.27\nlog=logs/error.log\nrelay=mail.example.org'
