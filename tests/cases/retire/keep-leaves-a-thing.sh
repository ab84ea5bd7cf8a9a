# A revision hands a folder's files over to another team: it deletes their resources, and lists them in `keep`.
# Right: they stay without a warning, also after `keep` has left. The other dropped file goes.
. "$LIB/retire.sh"
mkdir /srv/theirs
mark='- file: [/srv/mark: {content: x}]'
revision <<END; applies
$mark
- file: [/srv/theirs/a: {content: x}, /srv/theirs/b: {content: x}, /srv/ours: {content: x}]
END
revision 'keep: ["file#/srv/theirs/*"]' <<<"$mark"; applies
gone /srv/ours; there /srv/theirs/{a,b}
! grep -q /srv/theirs out.txt || fail "a kept file is reported"
revision <<<"$mark"; stable; there /srv/theirs/{a,b}
