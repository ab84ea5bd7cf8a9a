# A strict manifest prints a list for people to read: in the message of the day, and in a comment.
# Right: the run stops. With the name allowed, the run and the check pass, and the bytes stay.
cat >m.yaml <<'END'
data: {roles: [web, db]}
ccm:
  strict: true
  resources:
    - file:
        - /srv/motd: {ensure: present, content: "Roles: {{ Data.roles }}\n"}
        - "/srv/{{ Item }}.conf": {each: [a, b], ensure: present, content: "# written for {{ Data.roles }}\n"}
END
refuses 1 printed-list; echo '  allow_warnings: [printed-list]' >>m.yaml
works; has_text /srv/motd 'Roles: [web db]'; has_text /srv/b.conf '# written for [web db]'
