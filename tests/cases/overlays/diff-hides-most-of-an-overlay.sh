# A release changes 30 files of the overlay, and a reviewer reads the dry run.
# Right: the diff shows each of them.
. "$LIB/overlay-revisions.sh"
fill() { for number in $(seq -w 30); do put "overlay/srv/www/page$number.html" "$1-$number"; done; }
manifest <<<'- file: [/: {ensure: directory, source: overlay, recurse: true}]'
fill old; applies; fill new
applies --noop --diff m.yaml
shown=$(grep -c '^+new-' out.txt)
[ "$shown" = 30 ] || fail "the diff shows $shown of 30 files, and then: $(grep ' more$' out.txt)"
