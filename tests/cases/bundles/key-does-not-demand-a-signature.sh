# A machine has a key in keys/, and applies a signed bundle from a server. Then the address delivers an unsigned tarball.
# Right: the machine refuses it.
. "$LIB/web.sh"
. "$LIB/marked-site.sh"
serve; trust_key; site signed; sign /srv/gate
applies $WEB/gate; has_text /etc/mark signed
site unsigned; tar czf /srv/gate site
refuses 1 sign $WEB/gate; has_text /etc/mark signed
