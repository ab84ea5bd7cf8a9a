# An unselected resource would make the `control` of a file and of a role true, before a selected `purge`.
# Right: both files stay, as in a whole run. The file of a role that its data switches off goes.
# With everything selected, `purge` follows `control` again.
. "$LIB/switched-purge.sh"
applies m.yaml --select 'file#/srv/conf.d'
has_text <(cd /srv/conf.d && echo *) 'file role'
sed -i 's/content: "on"/content: "off"/' m.yaml
applies m.yaml --select '*#*'
has_text <(ls /srv/conf.d) ''
