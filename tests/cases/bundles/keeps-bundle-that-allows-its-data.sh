# A machine takes a signed bundle and data from a server. Nobody can log in to write a policy, so the bundle allows that data.
# Right: it is applied, unless the policy refuses such data.
. "$LIB/web.sh"
. "$LIB/marked-site.sh"
. "$LIB/local-sshd.sh"
serve; trust_key; site signed; sed -i '/^ccm:/a\  allow_warnings: [unsigned-data]' site/manifest.yaml; sign /srv/site.ccm
echo 'data: {word: server}' >/srv/data.yaml
applies $WEB/site.ccm --hiera $WEB/data.yaml; has_text /etc/mark server
echo 'unsigned_data: refuse' >/etc/choria/ccm/policy.yaml; refuses 1 unsigned_data $WEB/site.ccm --hiera $WEB/data.yaml
