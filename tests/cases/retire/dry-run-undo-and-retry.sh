# A revision drops one file and adds another. It is tried with --noop, applied, undone, and applied again.
# Right: the dry run shows the removal, the undo brings the file back, and the retry removes it again.
. "$LIB/retire.sh"
revision <<<'- file: [/srv/old: {content: "old text\n"}]'; applies
revision <<<'- file: [/srv/new: {content: "new text\n"}]'
ends 2 ccm apply --noop --diff --detailed-exitcodes --format report m.yaml
grep -q '^would change *file#/srv/old ' out.txt && grep -q -- '-old text' out.txt || fail "the dry run hides the removal"
there /srv/old
applies --undoable m.yaml; gone /srv/old
ends 0 ccm undo; has_text /srv/old 'old text'; gone /srv/new
applies; gone /srv/old; there /srv/new
