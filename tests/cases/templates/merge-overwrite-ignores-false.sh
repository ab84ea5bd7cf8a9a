# A Go template lays a machine's settings over the defaults with `mergeOverwrite`. The machine switches one setting off.
# Right: false, 0 and empty text win, as in sprig 3.3.0, which choria-io/ccm uses.
. "$LIB/go-template.sh"
go_template '{base: {guest: true, limit: 5, motd: hi}, own: {guest: false, limit: 0, motd: ""}}' '{{ mergeOverwrite .data.base .data.own | toJson }}'
applies; has_text /srv/go/out '{"guest":false,"limit":0,"motd":""}'
