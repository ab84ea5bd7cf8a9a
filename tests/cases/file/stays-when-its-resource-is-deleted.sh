# A user deletes the resource of a file from the manifest.
# Right: the file stays, and nothing warns.
. "$LIB/slips.sh"
manifest <<<'- file: [/srv/kept: {ensure: present}]'; applies
manifest <<<'- user: [first: {}]'; applies; lacks level=WARN
[ -e /srv/kept ] || fail "a file that left the manifest is gone"
