# An image that has never booted gets a cache that is sized by the memory.
# Right: that file fails, and the others are written. The resource can allow the name.
. "$LIB/first-change.sh"
mkdir -p card/{etc,srv}; echo uninitialized >card/etc/machine-id
site <<<'- file: [/etc/cache: {content: "size {{ Facts.memory.virtual.total }}"}]'
refuses 4 builder-facts m.yaml --root card; has_text card/srv/first x; [ ! -e card/etc/cache ] || fail "the file was written"
sed -i 's/{content: "size/{allow_warnings: [builder-facts], content: "size/' m.yaml
applies m.yaml --root card; grep -q 'size [1-9]' card/etc/cache || fail "no size"
