# A Go template prints a port with `%s`. Go's printf then writes its complaint into the text.
# Right: the run stops, and names the place.
. "$LIB/first-change.sh"
. "$LIB/go-template.sh"
go_template '{host: db, port: 5432}' 'server = {{ printf "%s:%s" .data.host .data.port }}'
refuses 1 out:1; unwritten /srv/go
