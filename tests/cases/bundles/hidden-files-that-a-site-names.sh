# A site names an AppleDouble file for a share, copies an optional submodule without `purge`, and takes .git back at every depth.
# Right: the file is installed, the empty submodule is no error, and the nested .git is packed.
. "$LIB/packing.sh"
mkdir -p site/theme; echo icon >site/icon; apple_double site/icon
printf '[submodule "theme"]\n\tpath = theme\n\turl = ../theme\n' >site/.gitmodules
manifest site/manifest.yaml <<<'- file: [/srv/._icon: {ensure: present, source: ._icon}, /srv/theme: {ensure: directory, source: theme, recurse: true}]'
tar czf site.tgz site; applies site.tgz; cmp -s site/._icon /srv/._icon || fail "the named file is missing"
mkdir -p site/repos/wiki/.git; echo 'ref: refs/heads/main' >site/repos/wiki/.git/HEAD
for rule in '!**/.git' '!repos/*/.git/'; do echo "$rule" >site/.ccmignore; packs; grep -qx repos/wiki/.git/HEAD members.txt || fail "$rule is not obeyed"; done
