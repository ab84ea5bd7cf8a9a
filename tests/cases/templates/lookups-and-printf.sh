# A manifest uses lookup and printf: one variable, defaults, a data key called env, the whole environment, a whole float.
# Right: each gives its value, and none is taken for the lookup of Ansible.
manifest <<'END'
- file:
    - /srv/out:
        ensure: present
        content: >-
          {{ lookup('env.SITE', 'none') }} {{ lookup('environ.UNSET', 'none') }} {{ lookup('data.env', 'TEST') }}
          {{ lookup('env').SITE }} {{ lookup('env', {}).SITE }} {{ printf('%v %s %.2v %3v', 8388608 / 2, 80, 'abc', 7) }}
END
echo 'data: {env: prod}' >>m.yaml
SITE=office applies
[ "$(cat /srv/out)" = 'office none prod office office 4194304 80 ab   7' ] || fail "printed $(cat /srv/out)"
