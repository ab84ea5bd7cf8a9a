# An unsigned tarball comes from a server to a machine without a key. With a key, it is a local file, or the policy allows it.
# Right: all three are applied.
. "$LIB/web.sh"
. "$LIB/marked-site.sh"
serve; pack() { site "$1"; tar czf /srv/site.tgz site; }
pack one; applies $WEB/site.tgz; has_text /etc/mark one
trust_key; pack two; applies /srv/site.tgz; has_text /etc/mark two
echo 'require_signature: false' >/etc/choria/ccm/policy.yaml
pack three; applies $WEB/site.tgz; has_text /etc/mark three
