# A copy loses its source, is left out by --select, or has `replace: false`. A site without `retire` deletes a file.
# Right: nothing is removed, and neither is a file that a daemon has put into a copied folder.
. "$LIB/overlay-revisions.sh"
put overlay/etc/app/a; put overlay/etc/app/b; put seeds/db
revision <<<"$rest
$copy
- file: [/srv/seeds: {ensure: directory, source: seeds, recurse: true, replace: false}]"; applies; put /etc/app/state
mv overlay away; refuses 1 'overlay does not exist'; there /etc/app/{a,b}; mv away overlay
mv seeds/db seeds/db2; applies; there /srv/seeds/db
rm overlay/etc/app/b; applies --select 'file#/srv/rest' m.yaml; there /etc/app/b
manifest <<<"$copy"; applies; there /etc/app/b
revision <<<"$rest"; applies; there /etc/app/state /srv/seeds/{db,db2}
