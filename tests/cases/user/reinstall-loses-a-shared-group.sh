# A small server is installed again. Its /home is another partition, and the same manifest is applied.
# Right: the group gets its old number, so its members can still use the shared directory.
. "$LIB/reinstall.sh"
first_install
manifest <<'END'
- group: [family: {}]
- user: [ann: {groups: [family]}, bob: {groups: [family]}]
END
applies; install -d -o ann -g family -m 2770 /home/photos
reinstall; applies
[ "$(stat -c %U:%G /home/photos)" = ann:family ] || fail "the directory belongs to $(stat -c %U:%G /home/photos)"
