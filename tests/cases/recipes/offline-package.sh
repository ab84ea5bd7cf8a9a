# As docs/offline.md says, a tarball brings the file of a package. The lists know another build of that version.
# Right: the file is installed, whether the mirror is alive or dead, and no other package changes.
# Tier: slow
. "$LIB/recipes.sh"
used_machine

for mirror in alive dead; do
    [ $mirror = alive ] || unplug
    recipe offline 'Offline use'
    build site curl 1; carry curl-1
    commands=('ccm apply site.tgz')
    follow
    has_text /opt/curl 'site 1'
    holds installed editor 1-1; holds installed orphan
    holds diff -r $BEFORE/var/lib/apt/lists /var/lib/apt/lists
    changed_only 'added /opt/curl' "${APT_FILES[@]}"
done
