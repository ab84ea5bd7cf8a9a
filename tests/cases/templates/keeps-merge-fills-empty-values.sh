# A Go template uses `merge`, and `mergeOverwrite` with an empty map inside.
# Right: as in sprig, `merge` fills false and 0, and an empty map removes nothing.
. "$LIB/go-template.sh"
. "$LIB/slips.sh"
go_template '{base: {guest: true, limit: 5, tls: {key: a}}, own: {guest: false, limit: 0}, more: {tls: {}}}' \
    '{{ merge .data.own .data.base | toJson }} {{ mergeOverwrite .data.base .data.more | toJson }}'
all='{"guest":true,"limit":5,"tls":{"key":"a"}}'
applies; unwarned; has_text /srv/go/out "$all $all"
