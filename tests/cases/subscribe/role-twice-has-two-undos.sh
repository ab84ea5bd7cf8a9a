# A role with a command and its `undo` is applied twice. Only a late change refreshes each command.
# Right: both commands run, and so do both undos.
mkdir /srv/a /srv/b
manifest role.yaml <<'END'
- file: ["/srv/{{ Data.d }}/none": {ensure: absent}]
- exec:
    - echo + >>/srv/log: {provider: shell, refreshonly: true, subscribe: ['file#/srv/{{ Data.d }}/*'], undo: echo - >>/srv/log}
- file: ["/srv/{{ Data.d }}/late": {content: x}]
END
manifest <<<'- apply: [role.yaml: {data: {d: a}}, role.yaml: {data: {d: b}}]'
applies --undoable m.yaml; ends 0 ccm undo
[ "$(grep -c -- - /srv/log)" = 2 ] || fail "the commands and undos are: $(xargs </srv/log)"
