# A manifest reads through a symlink that leads out of the site: by an absolute path, by `..`, or through another link.
# Right: a sender refuses it, and so does a run from a tarball. The error names the link.
# Tier: slow
. "$LIB/overlay.sh"
mkdir -p /elsewhere/{tree,role} elsewhere; echo private | tee /elsewhere/{file,tree/a} >/dev/null
manifest /elsewhere/role/manifest.yaml <<<'- file: [/srv/a: {content: private}]'
echo '- file: [/srv/a: {content: private}]' >/elsewhere/list.jet; echo 'data: {a: private}' >/elsewhere/data.yaml
tar czf /elsewhere/a.tgz -C /elsewhere/tree a; cp -r /elsewhere .
ln -s /elsewhere site/door; ln -s ../elsewhere site/up; ln -s door/file site/chain
refused() { road="$1 for $(tail -n 1 site/manifest.yaml)"; ends "$2" send "$1"; says 'symlink .* leads out of the site'; [ ! -e /srv/a ] || fail "$road: read"; }
for resource in 'file: [/srv/a: {source: door/file}]' 'file: [/srv/a: {source: chain}]' 'apply: [door/role: {}]' \
    'file: [/srv/a: {ensure: directory, recurse: true, source: door/tree}]' 'scaffold: [/srv/a: {source: door/tree}]' \
    "file: [/srv/a: {content: \"{{ file('chain') }}\"}]" "file: [/srv/a: {content: \"{{ jet('door/list.jet') }}\"}]" \
    'archive: [/srv/a.tgz: {url: door/a.tgz, extract_parent: /srv/a}]'; do
    manifest site/manifest.yaml <<<"- $resource"
    refused tarball 4; refused bundle 1; refused ssh 1
done
for line in 'resources_jet_file: door/list.jet' 'resources: [file: [/srv/a: {content: x}]], shared_data: [door/data.yaml]'; do
    echo "ccm: {$line}" >site/manifest.yaml; refused tarball 1; refused bundle 1; refused ssh 1
done
manifest site/manifest.yaml <<<'- file: [/srv/a: {source: up/file}]'; refused bundle 1; refused ssh 1
# A sender only warns of a pattern that a run may not need.
manifest site/manifest.yaml <<<"- file: [/srv/a: {content: \"{{ len(glob('door/*')) }}\"}]"; refused tarball 4; refused bundle 4; refused ssh 4
# No sender can see through a computed name.
mkdir site/files; ln -s /elsewhere/file site/files/a
manifest site/manifest.yaml <<<"- file: [/srv/a: {source: \"files/{{ 'a' }}\"}]"; refused bundle 4; refused ssh 4
ln -sf /elsewhere/role/manifest.yaml site/manifest.yaml; refused tarball 1; refused bundle 1; refused ssh 1
