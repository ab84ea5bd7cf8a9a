# A password starts with # or &, or has braces and a backslash.
# Right: ccm says how to quote it, and that spelling keeps every character.
. "$LIB/repository.sh"
repository
for start in '#' '&'; do
    encrypt gate.age $'data:\n  key: '$start$'hunter2\n'
    refuses 1 'quote a password' repo/gate.yaml; hides hunter2
    encrypt gate.age $'data:\n  unused: # a comment\n  key: "'$start$'hunter2"\n'
    applies repo/gate.yaml; key_is "${start}hunter2"; hides quote
done
encrypt gate.age 'data: {key: "a{{7}}"}'; refuses 1 "'{{ \`VALUE\` }}'" repo/gate.yaml
read -r password <<'END'
a{{7}}\n${'r'}"}}\
END
encrypt gate.age "data: {key: '{{ \`${password//\'/\'\'}\` }}'}"
applies repo/gate.yaml; key_is "$password"
