# A secret is to go into existing files that everybody can read. Then the user gives each of them a mode, also in a later role.
# Right: first nothing is written or closed, also in a dry run. Then a daemon of another user reads its secret, and other users do not.
. "$LIB/secret-data.sh"
. "$LIB/slips.sh"
reads() { setpriv --reuid "$1" --regid "$(id -g "$1")" --clear-groups grep -qs correct-horse "$2"; }
mkdir tree /srv/tree; echo '[[ Data.password ]]' >tree/conf; files='/srv/whole /srv/ini /srv/line /srv/tree/conf'
for file in $files; do echo a=b >$file; done
resources='- file:
    - /srv/whole: {content: "{{ Data.password }}"}
    - /srv/ini: {into: ini, values: {key: "{{ Data.password }}"}}
- line: [/srv/line: {line: "key={{ Data.password }}"}]
- scaffold: [/srv/tree: {source: tree}]'
with_secrets <<<"$resources"
for flag in --noop --diff; do
    refuses 4 'everybody can read /srv/whole' $flag m.yaml
    for file in $files; do has "everybody can read $file"; has_text $file a=b; has_modes 644 $file; done
done
manifest modes.yaml <<<'- file: ["{{ Item }}": {each: [/srv/whole, /srv/ini, /srv/line, /srv/tree/conf], ensure: present, mode: "0640", group: daemon}]'
with_secrets <<<"$resources
- file: [/srv/new: {content: \"{{ Data.password }}\", group: daemon}, /srv/own: {content: \"{{ Data.password }}\", owner: daemon}]
- apply: [modes.yaml: {}]"
applies --noop m.yaml; applies; unwarned; stable
for file in $files /srv/new /srv/own; do reads daemon $file || fail "the daemon cannot read $file"; reads nobody $file && fail "nobody reads $file"; done

chmod 644 $files; with_secrets <<<"$resources"
stable; for file in $files; do warned "everybody can read the secret in $file"; done

# An earlier resource closes the folder.
mkdir /srv/app; echo old >/srv/app/conf
with_secrets <<<'- file: [/srv/app: {ensure: directory, mode: "0750"}, /srv/app/conf: {content: "{{ Data.password }}"}]'
applies --noop m.yaml; applies; has_modes 644 /srv/app/conf
