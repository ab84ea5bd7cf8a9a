# After an undoable run, another site changes the record without a journal.
# Right: the undo works. The other site still holds the file that both name, and nothing of the undone run is own.
. "$LIB/retire.sh"
revision <<<"$(files kept shared old)"; applies
revision <<<"$(files kept shared old new)"; ends 0 ccm apply m.yaml --undoable
SITE=other TO=other.yaml revision <<<"$(files shared)"; ends 0 ccm apply other.yaml
ends 0 ccm undo; gone /srv/new
printf new >/srv/new
revision <<<"$(files kept)"; applies; there /srv/{shared,new}; gone /srv/old
