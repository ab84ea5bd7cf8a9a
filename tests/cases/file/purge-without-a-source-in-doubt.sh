# `purge` without a source follows a failure, or is given a symlink, the root, a file, or a source without `recurse`.
# Right: nothing is removed. With `follow`, the target of the symlink is purged.
. "$LIB/retire.sh"
mkdir /srv/real files; touch /srv/real/stray /stray; ln -s real /srv/link
purges() { manifest <<<"- file: [$1: {purge: true, ${2:-ensure: directory}}]"; }
manifest <<<$'- exec: [/bin/false: {}]\n- file: [/srv/real: {ensure: directory, purge: true}]'
refuses 4 'purge removes nothing from /srv/real'
purges /srv/link; refuses 4 'follow: true'
purges /; refuses 4 'cannot be used on /'; there /stray
purges /srv/real 'ensure: absent'; refuses 1 'ensure: directory'
purges /srv/real 'ensure: directory, source: files'; refuses 1 'recurse: true'
there /srv/real/stray
purges /srv/link 'ensure: directory, follow: true'; applies; gone /srv/real/stray; there /srv/link
