# A role reloads for a shared file, which a later role changes too. A third role has its own `reload`, for `line#*`.
# Right: the next run reloads the first role, and not the third.
echo third >/srv/shared
for role in first:/srv/shared 'second:*' 'third:*'; do
    manifest "${role%:*}.yaml" <<END
- line: {name: /srv/shared, line: ${role%:*}}
- exec: {name: reload, command: "echo ${role%:*} >>/run/reloads", provider: shell, refreshonly: true, subscribe: ["line#${role#*:}"]}
END
done
manifest <<<'- apply: [first.yaml: {}, second.yaml: {}, third.yaml: {}]'
applies; applies; stable
has_text /run/reloads $'first\nsecond\nfirst'
