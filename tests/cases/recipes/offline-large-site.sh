# The tarball and the bundle of docs/offline.md have a file that is larger than the machine's /tmp.
# Right: both are applied, and no unpacked file stays anywhere.
# Tier: slow
. "$LIB/recipes.sh"
used_machine; unplug

recipe offline 'A tarball'
site=$PWD/site
# The commands run under the umask 077, which would make this file more private than its manifest.
touch site/motd
head -c 10M /dev/urandom >site/firmware
echo '        - /srv/firmware: { ensure: present, source: firmware }' >>site/manifest.yaml
follow
holds cmp site/firmware /srv/firmware
changed_only 'content /etc/motd' 'added /srv/firmware'

recipe offline 'A signed bundle'
cp -r "$site" .
follow
holds cmp site/firmware /srv/firmware
changed_only 'content /etc/motd' 'added /srv/firmware' 'added /var/lib/ccm?(/bundles|/bundles/site*)'
