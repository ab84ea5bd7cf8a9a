# Data from Ansible has `!unsafe` without quotes. Its host_vars serve as facts, and have a vault value that nothing reads.
# Right: the values arrive.
manifest <<<'- file: [/srv/app: {ensure: present, content: "{{ Facts.site }} {{ Data.password }} {{ Data.format }}"}]'
cat >>m.yaml <<'END'
data:
  password: !unsafe k7%x{9q
  format: !unsafe |-
    %h %t
END
printf 'site: north\nansible_become_password: !vault |\n  $ANSIBLE_VAULT;1.1;AES256\n  3031323334\n' >nas.yaml
works --facts nas.yaml m.yaml
has_text /srv/app 'north k7%x{9q %h %t'
