# Somebody edits an own file. Only a dry run and a run that skips the file follow. Then the site drops it.
# Right: the file stays, with a warning.
. "$LIB/retire.sh"
file='- file: [/etc/relay.conf: {content: ours}]'
revision_with "$file"; applies; echo mine >/etc/relay.conf
applies --noop m.yaml; applies --select 'file#/etc/station.conf' m.yaml
revision_with; applies; has_text /etc/relay.conf mine; reports file#/etc/relay.conf 'was edited'
