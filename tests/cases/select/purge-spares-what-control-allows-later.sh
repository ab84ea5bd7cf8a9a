# The `control` of an unselected file and of an unselected role becomes true during the run, before a selected `purge`.
# Right: as in a whole run, both files stay. The file of a role that stays switched off goes.
. "$LIB/switched-purge.sh"
applies m.yaml --select 'file#/srv/switch' --select 'file#/srv/conf.d'
has_text <(cd /srv/conf.d && echo *) 'file role'
