# A module renders a template with a secret. The machine's manifest is above the record, or is the record's own folder.
# Right: a push and a signed bundle bring both, under the machine's name, and an undo takes both back.
. "$LIB/roads.sh"
. "$LIB/mesh.sh"
. "$LIB/ssh.sh"
SETUP='umount /srv' target nas 2201; installed; server
mkdir repo/mesh
for place in 'mesh ../hosts/nas' 'hosts/nas .'; do
    cd "/case/repo/${place% *}" && mkdir -p modules/m || fail "setup: $place"
    echo "machines: {nas: {modules: [m], manifest: ${place#* }}}" >mesh.yaml
    echo '{{ Data.relay }} {{ Data.token }}' >modules/m/a.conf
    echo "resources: [file: [/srv/m: {ensure: present, content: \"{{ template('modules/m/a.conf') }}\"}]]" >modules/m/module.yaml
    ends 0 ccm mesh publish FLEET --key /case/key
    for road in 'apply obj://FLEET/nas --node nas --key /etc/choria/ccm/keys/site.pub' 'mesh push'; do
        ends 0 ccm $road --undoable
        has_text /srv/m 'mail.nas.example lantern-4471'; has_text /srv/mail "$NAS"
        ends 0 ccm undo; is '' "$(ls /srv)"
    done
    ends 0 ccm history; says ' mesh:nas'
done
