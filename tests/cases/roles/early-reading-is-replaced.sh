# A rename reads the later roles for its warning. The run then changes the file after which a role names its own file.
# Right: `purge` removes the file with the old name in the same run.
hostname before; echo before >/etc/hostname; echo '127.0.1.1 before' >/etc/hosts
mkdir source /srv/d; touch source/kept /srv/d/v1; printf v1 >/srv/version
manifest role.yaml <<<"- file: {name: \"/srv/d/{{ file('/srv/version') }}\", ensure: present}"
manifest <<'END'
- hostname: [after: {}]
- file: [/srv/version: {ensure: present, content: v2}]
- apply: [role.yaml: {}]
- file: [/srv/d: {ensure: directory, source: source, recurse: true, purge: true}]
END
applies; has_text <(ls /srv/d) $'kept\nv2'

# A role that is skipped only while the purge runs keeps its file.
hostname before; echo before >/etc/hostname; echo '127.0.1.1 before' >/etc/hosts; echo edited >/srv/d/v2
manifest <<'END'
- hostname: [after: {}]
- exec: [touch /srv/pause: {}]
- file: [/srv/d: {ensure: directory, source: source, recurse: true, purge: true}]
- exec: [rm /srv/pause: {}]
- apply: [role.yaml: {control: {unless: "fileExists('/srv/pause')"}}]
END
applies; has_text /srv/d/v2 edited
