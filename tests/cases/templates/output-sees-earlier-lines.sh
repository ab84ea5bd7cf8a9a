# Consecutive lines of one file share a write, but some of them ask a command about that file.
# Right: each command sees the lines before it, and an undo restores the file.
echo old >/srv/list
manifest <<'M'
- line:
    - defaults: {path: /srv/list}
    - a: {line: a}
    - b: {line: b, control: {if: "succeeds('grep -qx a /srv/list')"}}
    - c: {line: c}
    - d: {line: "{{ output('wc -l </srv/list') }}"}
    - e: {line: "{{ output('wc -l </srv/list') }}"}
    - f: {line: f, control: {unless: "succeeds('grep -qx 5 /srv/list')"}}
M
applies --undoable m.yaml; has_text /srv/list "$(printf '%s\n' old a b c 4 5)"
ends 0 ccm undo; has_text /srv/list old
