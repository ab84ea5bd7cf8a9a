# Computed paths name a folder that is packed anyway, or belong to a skipped resource. A folder is only tested for, and a child is a tarball.
# Right: neither `bundle create` nor `mesh check` reports a file, and the bundle applies.
mkdir -p site/files/all child; cd site || fail "setup: no folder"
echo a >files/all/a; touch files/unused ../child/b
manifest ../child/manifest.yaml <<<'- file: [/srv/b: {ensure: present, source: b}]'; tar czf child.tgz -C ../child .
manifest nas.yaml <<'END'
- file:
  - /srv/a: {ensure: directory, recurse: true, source: files/all, control: {if: "fileExists('files')"}}
  - /srv/all: {ensure: directory, recurse: true, source: "{{ Item }}", each: [files/all]}
  - /srv/skipped: {ensure: present, source: "{{ Item }}", each: [files/unused], control: {if: "false"}}
- apply: [child.tgz: {}]
END
echo 'machines: {nas: {manifest: nas.yaml}}' >mesh.yaml
quietly ccm bundle keygen -s key -p key.pub
for call in 'mesh check' 'bundle create nas.yaml -o nas.ccm --key key'; do
    ends 0 ccm $call; exits 1 grep -qi warn out.txt || fail "$call: $(cat out.txt)"
done
rm -r files; applies nas.ccm --key key.pub
has_text /srv/all/a a
