# The recipes of docs/offline.md for a download, for package files, and for a root that forgets. The mirror is dead.
# Right: the archive and the packages come from the site, and a new root still refuses an old bundle.
# Tier: slow
. "$LIB/recipes.sh"
used_machine; unplug

recipe offline 'Archives without a network'
echo program >app; tar -czf app.tgz app
manifest <<<"- archive: [/srv/app.tgz: {$(quoted url), checksum: $(sha256sum <app.tgz | cut -c -64), extract_parent: /srv/app, creates: /srv/app/app, $FILE}]"
sed -i 's/, mode: "0644"//' m.yaml
follow
has_text /srv/app/app program
changed_only 'added /srv/app*' 'added /var/lib/ccm*'

recipe offline 'A few package files'
build site app 1 Depends lib 1; build site lib 1; build site less 2
mkdir debs; cp /srv/site/*.deb debs
follow
come_from site app lib; holds installed less 2-1
changed_only 'added /opt/@(app|lib)' 'content /opt/less' "${APT_FILES[@]}"

recipe offline 'Roots that forget'
mkdir site; manifest site/manifest.yaml <<<'- exec: [id: {}]'
quietly ccm bundle keygen -s site.key -p site.pub
for version in 1 2; do quietly ccm bundle create site -o $version.ccm --key site.key --name site --counter $version; done
new_slot() { rm -rf /var/lib/ccm; mkdir /var/lib/ccm; quietly eval "$(quoted ln)"; }
watch; mkdir -p /data/bundles
new_slot; succeeds 'ccm apply 2.ccm --key site.pub'
new_slot; refuses 1 'version 2' 1.ccm --key site.pub
changed_only 'added /var/lib/ccm?(/bundles)' 'added /data*'
