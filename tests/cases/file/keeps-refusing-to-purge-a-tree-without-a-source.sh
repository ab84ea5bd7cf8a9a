# `source` is deleted by mistake from a copied tree that has `purge` and an owner.
# Right: the manifest is refused, and the tree stays.
mkdir /srv/www; touch /srv/www/index.html
manifest <<<'- file: [/srv/www: {ensure: directory, recurse: true, purge: true, owner: root}]'
refuses 1 source; [ -e /srv/www/index.html ] || fail "the tree is purged"
