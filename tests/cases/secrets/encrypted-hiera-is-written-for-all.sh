# A password comes from an encrypted file of --hiera, and goes into a new file: in a run, with `ccm ensure`, and on a target of --host.
# Right: the file is private, as with `secrets`.
# Tier: slow
. "$LIB/secret-data.sh"
. "$LIB/ssh.sh"
need age
quietly age-keygen -o identity; export CCM_IDENTITY=$PWD/identity
quietly age -r "$(age-keygen -y identity)" -o data.age <<<'data: {password: correct-horse}'
(umask 077; echo 'data: {version: release-2}' >plain.yaml)
manifest <<<'- file: [/srv/out: {content: "pw={{ Data.password }}"}, /srv/version: {content: "{{ Data.version }}"}]'
applies m.yaml --hiera data.age --hiera plain.yaml; is_private /srv/out; has_modes 644 /srv/version
quietly ccm ensure file /srv/ensured --content 'pw={{ Data.password }}' --hiera data.age; is_private /srv/ensured

target box 2201; there=/proc/$(cat /opt/log/box.pid)/root/srv
applies --host box m.yaml --hiera data.age --hiera plain.yaml; has_modes '600 644' $there/{out,version}
