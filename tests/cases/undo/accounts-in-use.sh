# After a run, useradd reuses the number of a removed user, and makes a new group a primary one.
# Right: no number gets two names, no user loses its group, and a removed user is in no group. pwck and grpck agree.
need useradd pwck
useradd -M bob
ccm ensure user bob absent --undoable && useradd -M eve
ccm undo >out.txt 2>&1
[ $? = 4 ] && grep -q 'belongs to eve' out.txt && ! grep -q ^bob: /etc/{passwd,shadow,group,subuid} || fail "$(cat out.txt)"
ccm ensure group devs --undoable && useradd -M -g devs carl
ccm undo >out.txt 2>&1
[ $? = 4 ] && grep -q ^devs: /etc/group || fail "carl has lost his group: $(cat out.txt)"
ccm ensure user ann --undoable && usermod -aG adm ann
ccm undo && ! grep -qw ann /etc/{passwd,group,gshadow} || fail "ann stays: $(grep -w ann /etc/{passwd,group})"
useradd -M -o -u 0 toor
ccm ensure user toor absent --undoable && ccm undo && id toor || fail "a second name of root is not restored"
grpck -r && ! pwck -qr | grep -v directory || fail "the files do not agree"
