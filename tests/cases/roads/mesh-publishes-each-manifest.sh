# A repository is published, changed for one machine, and moved.
# Right: it needs a key and encrypted secrets. Each machine gets only its own files, and a new revision only if they change.
. "$LIB/roads.sh"
. "$LIB/mesh.sh"
server; cd repo || exit
echo only-for-gate >motd; add gate <<<'- file: [/srv/motd: {ensure: present, source: ../../motd}]'
echo TOKEN=lantern >hosts/nas/.env; cp ../key roles/mail/
signed=(mesh publish FLEET --key roles/mail/key)
stops 'give --key' mesh publish FLEET; stops 'give --key' mesh publish FLEET --no-check
mv common.age saved; echo 'data: {token: lantern-4471}' >common.age
stops 'common.age is not encrypted' "${signed[@]}"; stops 'common.age is not encrypted' "${signed[@]}" --no-check
mv saved common.age
CCM_IDENTITY=/none ends 0 ccm "${signed[@]}"; shows 'nas.ccm published'
quietly revision nas; exits 1 grep -aE 'gate|mail/key' object || fail "nas gets files of others"
exits 1 grep -r lantern ../store || fail "the server has a clear secret"
applies obj://FLEET/nas --node nas; has_text /srv/mail "$NAS"

cp -r . ../moved; cd ../moved || exit
echo more >>motd
ends 0 ccm "${signed[@]}" --diff; shows 'nas.ccm unchanged'; shows 'gate.ccm published'; shows '\+0644 ./motd'
echo >>roles/mail/mail.jet
ends 0 ccm "${signed[@]}"; shows 'nas.ccm published'
