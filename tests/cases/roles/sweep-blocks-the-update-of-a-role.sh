# A site sets the owner of a tree, then installs the new version of a role, and applies that with its checksum. The old version is still on the disk.
# Right: after two runs, the role is applied and the tree has its owner.
mkdir -p site /srv/www && touch /srv/www/index.html
manifest /srv/role.yaml <<<'- file: [/srv/version: {ensure: present, content: one}]'
manifest site/role.yaml <<<'- file: [/srv/version: {ensure: present, content: two}]'
manifest site/manifest.yaml <<END
- file:
    - /srv/www: {ensure: directory, recurse: true, owner: nobody}
    - /srv/role.yaml: {ensure: present, source: role.yaml}
- apply: [/srv/role.yaml: {checksum: "$(sha256sum <site/role.yaml | cut -c1-64)"}]
END
echo '  fail_on_error: true' >>site/manifest.yaml
applies site; grep -q "cannot be read yet" out.txt || fail "the sweep was left out without a warning"
applies site
[ "$(cat /srv/version) $(stat -c %U /srv/www/index.html)" = 'two nobody' ] || fail "the site was not applied"
