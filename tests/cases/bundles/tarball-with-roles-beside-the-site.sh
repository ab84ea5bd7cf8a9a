# The first folder of a tarball applies its siblings: by name, through another role, and by a computed name.
# Right: it needs no --manifest.
mkdir site base deep web-a
manifest site/manifest.yaml <<<'- apply: [../base: {}, "../web-{{ Item }}": {each: [a]}]'
manifest base/manifest.yaml <<<'- apply: [../deep: {}]'
for name in deep web-a; do manifest $name/manifest.yaml <<<"- file: [/srv/$name: {ensure: present, content: x}]"; done
echo 'stages: [test]' >ci.yml
tar czf site.tgz ci.yml site base deep web-a
works site.tgz
has_text /srv/deep x; has_text /srv/web-a x
