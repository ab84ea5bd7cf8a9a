# A public file says whether a token is set, and does not print the token.
# Right: the file is written, and everybody can still read it.
. "$LIB/printed-data.sh"
. "$LIB/secret-data.sh"
prints '{{ Data.token != "" ? "on" : "off" }}'; add_secrets '{token: correct-horse}'; echo off >/etc/out; chmod 644 /etc/out
applies; has_text /etc/out on; has_modes 644 /etc/out
