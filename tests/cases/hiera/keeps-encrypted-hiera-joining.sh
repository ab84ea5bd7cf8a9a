# An encrypted file of --hiera adds an entry to a role's default.
# Right: both are written.
. "$LIB/one-role.sh"
need age
quietly age-keygen -o identity; export CCM_IDENTITY=$PWD/identity
quietly age -r "$(age-keygen -y identity)" -o data.age <<<'data: {users: [ann]}'
role '{users: [root]}' "{{ join(Data.users, ' ') }}"; manifest <<<'- apply: [role: {}]'
applies m.yaml --hiera data.age; has_text /srv/out 'root ann'
