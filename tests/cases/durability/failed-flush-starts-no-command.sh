# The flush of earlier files fails before a command, or at the end of a run.
# Right: the run fails, and no command starts. An undo reports the failure too, but runs its commands.
. "$LIB/ext4.sh"
need strace
failing() { ends "$1" strace -f -o calls.txt -P /srv -e trace=fsync -e inject=fsync:error=EIO:when=1 ccm "${@:2}"; }
said() { grep -q 'earlier changes may not be on the disk' out.txt || fail "the failure is not named: $(tail -n 3 out.txt)"; }
card
{ files 3 new; echo '- exec: [/bin/mkdir /run/first: {}, /bin/mkdir /run/second: {}]'; } | manifest
failing 4 apply m.yaml; said
[ ! -e /run/first ] && [ ! -e /run/second ] || fail "a command has started"

files 3 newer | manifest; failing 4 apply m.yaml; said

{ echo '- exec: [/bin/mkdir /run/up: {undo: /bin/rmdir /run/up}]'; files 3 newest; } | manifest
applies --undoable m.yaml; failing 4 undo; said
[ ! -e /run/up ] || fail "the undo has left out its command"
has_files 3 newer
