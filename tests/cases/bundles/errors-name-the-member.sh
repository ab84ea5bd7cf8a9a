# A tarball lacks a source, and has a broken template.
# Right: the errors name the members, and not a temporary folder that is gone.
mkdir site; echo '[[ x( ]]' >site/broken.jet
manifest site/manifest.yaml <<'END'
- file:
    - /srv/a: {ensure: present, source: missing}
    - /srv/b: {ensure: present, content: "{{ jet('broken.jet') }}"}
END
tar czf site.tgz site
for command in '1 ccm check' '4 ccm apply'; do
    ends $command site.tgz
    grep -q 'source site/missing does' out.txt && grep -qF '(site/broken.jet:1:7)' out.txt || fail "$(cat out.txt)"
    exits 1 grep ccm-unpacked out.txt || fail "a temporary path is shown"
done
