# The secrets also have a short number and a switch, which go into a public file.
# Right: the file is written, and everybody can still read it.
. "$LIB/printed-data.sh"
. "$LIB/secret-data.sh"
prints '{{ Data.port }} {{ Data.tls }}'; add_secrets '{port: 587, tls: true, token: correct-horse}'; install -m 644 /dev/null /etc/out
applies; has_text /etc/out '587 true'; has_modes 644 /etc/out
