# An overlay has a pointer of Git LFS, or a merge conflict. An earlier resource writes a file.
# Right: each run ends before its first change. `template: false` excuses only the conflict.
. "$LIB/large-overlay.sh"
overlay 1 1; bad=site/overlay/usr/share/p1/bad
site() { printf '%s\n' '- file: [/srv/first: {content: x}]' "- file: [/srv/root: {ensure: directory, source: overlay, recurse: true$1}]" | manifest site/manifest.yaml; tar czf site.tgz site; }
printf '<<<<<<< HEAD\na\n=======\nb\n>>>>>>> other\n' >$bad
site ''; refuses 1 'merge conflict' site.tgz
printf 'version https://git-lfs.github.com/spec/v1\noid sha256:%064d\nsize 99\n' 7 >$bad
site ', template: false'; refuses 1 LFS site.tgz
[ ! -e /srv/first ] || fail "the run has begun"
