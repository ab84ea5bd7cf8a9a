# A tarball lacks a source, and has a broken template.
# Right: the errors name the members, and not a temporary folder that is gone. The source stops a run; the template only fails its resource.
mkdir site; echo '[[ x( ]]' >site/broken.jet
manifest site/manifest.yaml <<'END'
- file:
    - /srv/a: {ensure: present, source: missing}
    - /srv/b: {ensure: present, content: "{{ jet('broken.jet') }}"}
END
tar czf site.tgz site
names() {
    for text; do grep -qF "$text" out.txt || fail "no '$text' in: $(cat out.txt)"; done
    exits 1 grep ccm-unpacked out.txt || fail "a temporary path is shown"
}
ends 1 ccm check site.tgz; names 'source site/missing does' '(site/broken.jet:1:7)'
ends 1 ccm apply site.tgz; names 'source site/missing does'
touch site/missing; tar czf site.tgz site
ends 4 ccm apply site.tgz; names '(site/broken.jet:1:7)'
