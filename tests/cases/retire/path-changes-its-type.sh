# A revision makes another kind of thing at the path of an own link, file or job.
# Right: the old thing goes first, so nothing is written through a link, and the new thing is own.
. "$LIB/retire.sh"
need cron
mkdir /srv/repo tree; echo mine >/srv/repo/rc; echo site >tree/rc
# becomes OLD NEW: the dry run and the run of NEW succeed after OLD.
becomes() {
    revision <<<"$1"; applies
    revision <<<"$2"; applies --noop m.yaml; applies; reports retired
    ! grep level=WARN out.txt || fail "the run warns"
    stable
}
drop() { revision <<<'- file: [/srv/none: {ensure: absent}]'; applies; gone "$@"; }

for new in '/srv/vim/rc: {content: site, parents: true}' '/srv/vim: {ensure: directory}, /srv/vim/rc: {content: site}' \
    '/srv/vim: {ensure: directory, source: tree, recurse: true}'; do
    becomes '- link: [/srv/vim: {target: /srv/repo}]' "- file: [$new]"
    has_text /srv/repo/rc mine; has_text /srv/vim/rc site
    rm -r /srv/vim
done

file='- file: [/srv/a: {content: x}]'; link='- link: [/srv/a: {target: /srv/repo/rc}]'
becomes "$file" "$link"; has_text /srv/a mine; drop /srv/a
becomes "$link" "$file"; has_text /srv/a x; drop /srv/a
becomes "$file" '- file: [/srv/a: {ensure: directory}]'; rmdir /srv/a || fail "/srv/a is no directory"
becomes "$file" '- file: [/srv/a/b: {content: x, parents: true}]'; has_text /srv/a/b x
has_text /srv/repo/rc mine

jobs='- file: [/etc/cron.d/j: {content: "@daily root /bin/one\n@daily root /bin/two\n"}]'
job='- cron: [j: {schedule: "@daily", command: /bin/true}]'
becomes "$job" "$jobs"; drop /etc/cron.d/j
becomes "$jobs" "$job"
! grep -E 'one|two' /etc/cron.d/j || fail "an old job stays"

revision <<<'- file: [/srv/b: {content: x}]'; applies
revision <<<'- link: [/srv/b: {target: /srv/repo}]'; cp m.yaml link.yaml
applies --undoable link.yaml; quietly ccm undo; has_text /srv/b x
echo edited >/srv/b; fails_with 'is not a symlink'; has_text /srv/b edited
