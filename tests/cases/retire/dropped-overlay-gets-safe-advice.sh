# A site drops two copied directories. The files of the one with `replace: false` are not recorded.
# Right: those stay, and the warning does not advise removing the whole directory. The other is emptied without a warning.
. "$LIB/retire.sh"
mkdir -p overlay; echo on >overlay/conf
copy='ensure: directory, source: overlay, recurse: true'
revision_with "- file: [/srv/seed: {$copy, replace: false}, /srv/copy: {$copy}]"
applies; revision_with; applies
has_text /srv/seed/conf on; reports file#/srv/seed 'so do the files in it'
gone /srv/copy/conf; there /srv/copy; ! grep -q 'copy is no longer' out.txt || fail "the emptied directory is named"
