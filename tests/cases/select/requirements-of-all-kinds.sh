# Selected resources require unselected ones: by wildcard, through an `apply`, and in a transaction of packages.
# Right: all of these are skipped. A role's own copy of a shared resource meets its `require`, and so does what `control` skips.
need dpkg-query
printf '#!/bin/sh\ntouch /srv/apt-has-run\n' >/usr/bin/apt-get; chmod +x /usr/bin/apt-get
manifest base.yaml <<<'- file: [/srv/shared: {ensure: directory}, /srv/base: {ensure: present}]'
manifest web.yaml <<<'- file: [/srv/shared: {ensure: directory}, /srv/shared/web: {ensure: present, require: ["file#/srv/shared"]}]'
manifest db.yaml <<<'- file: [/srv/db: {ensure: present}]'
manifest <<'END'
- apply: [base.yaml: {}, web.yaml: {}, db.yaml: {require: ["apply#base.yaml"]}]
- exec: [off: {command: /bin/false, control: {if: "false"}}]
- file:
    - /srv/after-off: {ensure: present, require: ["exec#off"]}
    - /srv/after-all: {ensure: present, require: ["file#/srv/ba*"]}
- package: ["demo-{{ Item }}": {each: [a, b], ensure: present, require: ["file#/srv/base"]}]
END
refuses 4 'file#/srv/base is required, but is not selected' m.yaml --select 'file#/srv/after-all'
refuses 4 'file#/srv/base is required' m.yaml --select 'package#*'
refuses 4 'apply#base.yaml is required' m.yaml --select 'file#/srv/db'
[ -z "$(ls /srv)" ] || fail "without its requirement, a resource has created $(ls /srv)"
applies m.yaml --select web.yaml --select 'file#/srv/after-off'
[ -e /srv/shared/web ] && [ -e /srv/after-off ] || fail "a resource whose requirement is met has not run"
refuses 4 'apply#base.yaml is required' m.yaml --select db.yaml --select 'file#/srv/base'
[ ! -e /srv/db ] || fail "a part of a role has met the requirement of the whole role"
applies m.yaml --select db.yaml --select base.yaml --select 'file#/srv/after-all'
[ -e /srv/db ] && [ -e /srv/after-all ] || fail "with their requirements selected, resources have not run"
