# A .ccmignore keeps private files out of a web root. Bundles obey it, but a folder or a tarball has them.
# Right: a run that would copy them fails, unless that is allowed. Nothing else fails.
# Tier: slow
. "$LIB/packing.sh"
umask 022; mkdir -p site/www/{docs,cache} site/hosts/a
echo text | tee site/www/{index.html,dump.sql,docs/{schema.sql,draft},cache/page} >/dev/null
printf '*.sql\n/www/cache/\n' >site/.ccmignore; printf '!schema.sql\ndraft\n' >site/www/docs/.ccmignore
# copies REFUSALS ARGUMENTS: a first run is refused (1), or succeeds without a warning (0).
copies() {
    rm -rf /srv/www
    if [ "$1" = 1 ]; then refuses 4 'cache/page and 2 more, which .ccmignore' "${@:2}"; else applies "${@:2}"; fi
    exits 1 grep level=WARN out.txt || fail "${*:2}: $(cat out.txt)"
}
for copy in 'file: [/srv/www: {ensure: directory, recurse: true' 'scaffold: [/srv/www: {ensure: present'; do
    manifest site/manifest.yaml <<<"- $copy, source: www}]"
    manifest site/hosts/a/manifest.yaml <<<"- $copy, source: ../../www}]"
    manifest m.yaml <<<'- apply: [site: {}]'
    tar czf site.tgz site
    for source in site.tgz site site/hosts/a m.yaml; do copies 1 $source; [ ! -e /srv/www/dump.sql ] || fail "$source copies it"; done
    (cat site/manifest.yaml; echo '  allow_warnings: [ignored-file]') >site/allowed.yaml
    copies 0 site/allowed.yaml; has_text /srv/www/dump.sql text; stable site
    copies 1 --noop site; copies 1 --undoable site
    ends 0 ccm check site; exits 1 grep ccmignore out.txt || fail "the check warns, although the site may travel as a bundle"
    packs; install -Dm644 key.pub /etc/choria/ccm/keys/site.pub; copies 0 site.ccm; rm -r /etc/choria/ccm/keys

    # An absolute source does not travel, and a source that is itself listed was named on purpose.
    manifest site/manifest.yaml <<<"- $copy, source: /case/site/www}]"; copies 0 site
    manifest site/manifest.yaml <<<"- $copy, source: www/cache}]"; copies 0 site
done
manifest site/manifest.yaml <<<'- file: [/srv/www: {ensure: directory, recurse: true, source: "{{ Data.from ?? \"www\" }}"}]'; copies 1 site
need busybox; busybox_system disk; mkdir disk/srv; copies 1 --root disk site
cd site/hosts/a || exit; copies 1 manifest.yaml; cd /case || exit
rm -r site/www/{dump.sql,cache,docs/draft}; touch site/www/a.pyc; echo '*.pyc' >site/.ccmignore; copies 0 site
echo '[' >site/.ccmignore; copies 0 site
