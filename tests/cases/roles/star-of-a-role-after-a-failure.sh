# Two roles have a line in one file, and the second reloads for `line#*`. The first is unreadable in one run, and then repaired.
# Right: the second role reloads only for its own line.
touch /srv/shared; manifest first.yaml <<<'- misspelt: {}'
manifest second.yaml <<'END'
- line: {name: /srv/shared, line: second}
- exec: {name: echo x >>/run/reloads, provider: shell, refreshonly: true, subscribe: ["line#*"]}
END
manifest <<'END'
- line: {name: /srv/shared, line: site}
- apply: [first.yaml: {}, second.yaml: {}]
END
refuses 4 misspelt
manifest first.yaml <<<'- line: {name: /srv/shared, line: first}'
applies
has_text /run/reloads x
