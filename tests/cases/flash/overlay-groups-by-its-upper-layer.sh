# Many files are copied to an overlay. strace makes its upper layer look like JFFS2, and then like UBIFS.
# Right: the copy is whole, and is flushed in groups only over UBIFS.
. "$LIB/copies.sh"
need strace
fill_tree www 1 32 new
mkdir /run/{lower,upper,work} /srv/flash
quietly mount -t overlay overlay -o lowerdir=/run/lower,upperdir=/run/upper,workdir=/run/work /srv/flash
manifest <<<'- file: [/srv/flash: {ensure: directory, source: www/d1, recurse: true}]'
# Each row has a magic number in little-endian order, and whether there are groups.
for row in b6720000:0 05190524:1; do
    rm -rf /srv/flash/*
    # ccm asks for the overlay, and then for its upper layer.
    ends 0 strace -o calls -P /run/work -P /srv/flash -e trace=statfs,mkdirat -e "inject=statfs:poke_exit=@arg2=${row%:*}:when=2+2" ccm apply m.yaml
    diff -r www/d1 /srv/flash || fail "the copy differs"
    # Only a group needs a directory, in which it is staged.
    has_text <(grep -cm1 mkdirat calls) "${row#*:}"
done
