# A user presses the tab key in `ccm ensure`, after --check and its value.
# Right: that value does not count as an argument.
ends 0 ccm --completion-script-bash
. ./out.txt
COMP_WORDS=(ccm ensure package --check true htop lat) COMP_CWORD=6
_ccm
[ "${COMPREPLY[*]}" = latest ] || fail "offered: '${COMPREPLY[*]}'"
