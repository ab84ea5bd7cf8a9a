# A rescue system repairs its own machine's disk, with a machine id and without one. In a new image, the reader is skipped.
# Right: each run succeeds, and a repair gets the memory of the running machine.
. "$LIB/first-change.sh"
mkdir -p {used,plain,new}/{etc,srv}; printf '%032d\n' 7 >used/etc/machine-id; touch new/etc/machine-id
site 'data: {cache: true}' <<<'- file: [/etc/cache: {content: "size {{ Facts.memory.virtual.total }}", control: {if: Data.cache}}]'
for disk in used plain; do applies m.yaml --root $disk; grep -q 'size [1-9]' $disk/etc/cache || fail "no size in $disk"; done
sed -i 's/cache: true/cache: false/' m.yaml; applies m.yaml --root new; has_text new/srv/first x
