# A source is a symlink to a file that .ccmignore lists. Later, `purge` copies a folder with such a file through a symlink.
# Right: a sender refuses the first. Over ssh, the second spares the ignored file, as without the link.
. "$LIB/overlay.sh"
echo private >site/motd.local; ln -s motd.local site/motd; echo '*.local' >site/.ccmignore; also 'file: [/srv/a: {source: motd}]'
for road in bundle ssh; do ends 1 send $road; says 'symlink motd.*motd.local is listed in .ccmignore'; [ ! -e /out ] || fail "$road: applied"; done
ln -s overlay site/tree; echo new >site/overlay/own.local; mkdir /out; echo old | tee /out/{own.local,stray} >/dev/null
manifest site/manifest.yaml <<<'- file: [/out: {ensure: directory, source: tree, recurse: true, purge: true}]'
arrives ssh; has_text /out/own.local old; [ ! -e /out/stray ] || fail "nothing is purged"
