# Many files are copied into directories with setgid and default ACLs, and over files with their own owners and attributes.
# Right: the result is that of --no-sync, which writes each file beside its place.
. "$LIB/copies.sh"
need setfacl getfattr
manifest <<<'- file: [/srv/www: {ensure: directory, source: www, recurse: true, purge: true}]'
fill_tree www 5 6 new; fill_tree www/d2 1 2 new; fill_tree www/d3 1 2 new; chmod g+s www/d2; chmod 4755 www/d1/f2; chmod 666 www/d1/f3
prepare() {
    rm -rf /srv/www; mkdir -p /srv/www/d{1..5}; echo old >/srv/www/d1/f1
    chown daemon:daemon /srv/www/{d1/f1,d2,d4}
    quietly setfattr -n user.note -v kept /srv/www/d1/f1; quietly setfacl -d -m u:nobody:rwx /srv/www/d{3,4}
}
result() { listing /srv/www; find /srv/www | sort | xargs getfattr --absolute-names -d -m '^(user|system)'; }
prepare; applies --no-sync m.yaml; result >single
prepare; flushes 60 m.yaml; grep -q syncfs calls || fail "no groups"
diff single <(result) || fail "the results differ"
