# After a new installation, the manifest no longer has the user max, whose home has stayed. It has another user and group.
# Right: neither gets a number of that home.
. "$LIB/reinstall.sh"
first_install
manifest <<<$'- group: [max: {}]\n- user: [max: {group: max}]'; applies
reinstall; sed -i s/max/ned/g m.yaml; applies; ends 0 id ned
[ "$(stat -c %U:%G /home/max)" = UNKNOWN:UNKNOWN ] || fail "the old home belongs to $(stat -c %U:%G /home/max)"
