# A command generates a file from a folder, later resources edit that file, and a last resource changes the folder.
# Right: the file has the new text and the edits, although the command runs again after them.
begin() { rm -rf /srv/* /var/lib/ccm; mkdir /srv/parts; }
# site RESOURCE...
site() {
    printf -- '- %s\n' 'file: [/srv/parts/a: {content: "a\n"}]' \
        'exec: [generate: {provider: shell, command: "rm -f /srv/out; cat /srv/parts/* >/srv/out", refreshonly: true, subscribe: ["file#/srv/parts/*"]}]' \
        "$@" 'file: [/srv/parts/b: {content: "b\n"}]' | manifest
}
line='line: [/srv/out: {line: mine}]'; manifest role.yaml <<<"- $line"
for edit in "$line" 'apply: [role.yaml: {}]'; do
    begin; site "$edit" 'file: [/srv/out: {ensure: present, mode: "0600"}]'
    applies; has_text /srv/out $'a\nb\nmine'; has_modes 600 /srv/out
    has_text <(grep -c level=WARN out.txt) 0; stable
done

# A command that follows the edit gets all of it.
begin; echo old >/srv/out
site "$line" 'exec: [cp /srv/out /srv/loaded: {refreshonly: true, subscribe: ["file#/srv/*"]}]'
applies; has_text /srv/loaded $'a\nb\nmine'

# A refresh that leaves a file alone does not undo a later command.
begin; site 'file: [/srv/other: {content: first}]' 'exec: [cp /etc/passwd /srv/other: {}]'
applies; cmp -s /etc/passwd /srv/other || fail "the file is written again"

# Several lines are written together, and an undo takes both turns of a file back.
begin; echo old >/srv/out; site "$line" 'line: [more: {path: /srv/out, line: more}]'
applies --undoable m.yaml; has_text /srv/out $'a\nb\nmine\nmore'
ends 0 ccm undo; [ ! -e /srv/parts/b ] || fail "the undo leaves a part"
