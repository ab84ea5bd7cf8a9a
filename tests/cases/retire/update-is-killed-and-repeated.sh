# An update of two own files is killed before it saves the record, as by a power cut. The next run finishes it. Later the site drops both.
# The board has no clock, so the record looks newer than the files.
# Right: both are retired. They were own before, and a whole run has seen their content.
. "$LIB/retire.sh"
need strace
files() { revision_with "- file: [/etc/a.conf: {content: $1}, /etc/b.conf: {content: $1}]"; }
files one; applies; touch -d tomorrow /var/lib/ccm/sites
files two; calls=rename,renameat,renameat2
{ strace -o calls.txt -e trace=$calls -e inject=$calls:signal=KILL:when=2 ccm apply m.yaml; } >out.txt 2>&1
grep -q 'killed by SIGKILL' calls.txt || fail "setup: the run was not killed"
applies; revision_with; applies; gone /etc/a.conf /etc/b.conf
