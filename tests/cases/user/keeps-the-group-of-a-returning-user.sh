# After a new installation, the manifest still has the user max and that user's group. A new group comes before them.
# Right: the new group does not get the number of that home.
. "$LIB/reinstall.sh"
first_install
manifest <<<$'- group: [max: {}]\n- user: [max: {group: max}]'; applies
reinstall; sed -i 's/group: \[/&guests: {}, /' m.yaml; applies
[ "$(stat -c %U:%G /home/max)" = max:max ] || fail "the home belongs to $(stat -c %U:%G /home/max)"
