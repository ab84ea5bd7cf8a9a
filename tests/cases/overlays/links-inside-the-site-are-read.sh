# A role, a source, a template, data, a copied folder and the matches of a pattern are behind symlinks within the site.
# Right: each road reads them as a local run does, also for a manifest that is sent without its folder, or is a symlink itself.
# Tier: slow
. "$LIB/overlay.sh"
mkdir -p site/{roles/base,real/conf}; cd site || exit
echo hello >real/motd; ln -s ../../real/motd roles/base/motd; ln -s base roles/current
manifest roles/base/manifest.yaml <<<'- file: [/srv/motd: {source: motd}]'
echo '[[ Data.word ]]' >real/word.jet; ln -s real/word.jet word.jet
echo 'data: {word: shared}' >real/data.yaml; ln -s real/data.yaml second.yaml; ln -s second.yaml data.yaml
echo a >real/conf/a.conf; ln -s real/conf conf; ln -s overlay tree
manifest <<'END'
- apply: [roles/current: {}]
- file:
    - /srv/word: {content: "{{ jet('word.jet') }}"}
    - /srv/list: {content: "{{ join(glob('conf/*.conf'), ' ') }} {{ fileExists('conf') }}"}
    - /out: {ensure: directory, source: tree, recurse: true}
END
echo '  shared_data: [data.yaml]' >>m.yaml; ln -sf m.yaml manifest.yaml; cd ..
for TOP in '' site/m.yaml; do for road in folder tarball bundle ssh; do
    rm -rf /out /srv/*; arrives $road; same_tree
    has_text /srv/motd hello; has_text /srv/word shared; has_text /srv/list 'conf/a.conf true'
done; done
