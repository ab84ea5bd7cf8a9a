# A strict manifest prints a list for people to read: in the message of the day, and in a comment.
# Right: the run and the check pass, the bytes stay, and each place has one warning.
cat >m.yaml <<'END'
data: {roles: [web, db]}
ccm:
  strict: true
  resources:
    - file:
        - /srv/motd: {ensure: present, content: "Roles: {{ Data.roles }}\n"}
        - "/srv/{{ Item }}.conf": {each: [a, b], ensure: present, content: "# written for {{ Data.roles }}\n"}
END
works; has_text /srv/motd 'Roles: [web db]'; has_text /srv/b.conf '# written for [web db]'
[ "$(grep level=WARN out.txt | grep -c join)" = 2 ] || fail "not two warnings: $(cat out.txt)"
