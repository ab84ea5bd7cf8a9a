# The record names each machine's manifest. A clear secret of nas lies in a role that both machines use.
# Right: all are checked without the key. A fault of one machine stops the push before any login, and no secret is on a disk.
. "$LIB/roads.sh"
. "$LIB/ssh.sh"
mv /etc/choria/ccm/identity /case/identity
target nas 2201; target gate 2202; installed
cd repo || exit
echo 'data: {pin: pin-of-nas}' >roles/mail/nas.yaml
sed -i 's,common.age,&\, ../../roles/mail/nas.yaml,' hosts/nas/manifest.yaml
for name in nas gate; do
    add $name <<'END'
- file: [/srv/pin: {ensure: present, content: "{{ Data.pin ?? 'none' }}"}]
- exec: [ls ../../roles/mail .. >/srv/received: {provider: shell}]
END
done
ends 0 ccm mesh check
mv roles/mail/nas.yaml away; ends 0 ccm mesh check; says 'not checked'; mv away roles/mail/nas.yaml
stops 'cannot decrypt' mesh push
export CCM_IDENTITY=/case/identity
mv hosts/nas away; stops hosts/nas mesh check; stops hosts/nas mesh push; mv away hosts/nas
echo mail.jet >.ccmignore; stops .ccmignore mesh push; rm .ccmignore
is '0 0' "$(logins nas) $(logins gate)"
ends 0 ccm mesh push --batch 1
is "$NAS" "$(on nas cat /srv/mail)"; is "$GATE" "$(on gate cat /srv/mail)"
is 'pin-of-nas none' "$(on nas cat /srv/pin) $(on gate cat /srv/pin)"
is '..: gate ../../roles/mail: mail.jet manifest.yaml' "$(on gate cat /srv/received | xargs)"
