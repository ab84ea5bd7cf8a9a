# A caller says `lists: join`, and --hiera adds an entry.
# Right: all three are written.
. "$LIB/one-role.sh"
role '{allow: [a]}' "{{ join(Data.allow, ' ') }}"; echo 'data: {allow: [c]}' >more.yaml
manifest <<<'- apply: [role: {lists: join, data: {allow: [b]}}]'
applies m.yaml --hiera more.yaml; has_text /srv/out 'a b c'
