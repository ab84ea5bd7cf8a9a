# A Go template uses printf rightly. Its own text and its data have `%!`.
# Right: nothing warns.
. "$LIB/go-template.sh"
. "$LIB/slips.sh"
go_template '{pw: "a%!s(b)", port: 5432}' '100%! {{ printf "%s:%v %d%%!" .data.pw .data.port .data.port }}'
applies; unwarned; has_text /srv/go/out '100%! a%!s(b):5432 5432%!'
