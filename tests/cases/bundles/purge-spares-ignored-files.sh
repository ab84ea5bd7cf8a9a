# A bundle copies and renders folders with `purge`. .ccmignore lists keys, and the machine has its own. The sender lacks most of them.
# Right: those stay, also inside a stray folder, and all other strays go. A bundle without `purge` gets no patterns.
. "$LIB/overlay.sh"
mkdir -p site/conf/sub site/templates; echo a | tee site/conf/a.conf site/conf/sub/b.conf >site/templates/c.conf; echo test >site/conf/tls.key
printf '%s\n' '# a private note' '*.key' 'cache/' >site/.ccmignore; printf '%s\n' '/id' '!old.key' >site/conf/sub/.ccmignore
echo /site/conf/above >.ccmignore
arrives bundle; exits 1 grep -q cache/ site.ccm || fail "the patterns are packed without need"
also 'file: [/srv/conf: {ensure: directory, source: conf, recurse: true, purge: true}]' 'scaffold: [/srv/app: {source: templates, purge: true}]'
spared=(conf/{tls.key,own.key,above,sub/id,cache/a,stray/deep/own.key} app/{own.key,stray/own.key,cache/a})
strays=(conf/{id,old.conf,sub/old.key,sub/cache,stray/deep/old,gone/old} app/{old.conf,stray/old})
for name in "${spared[@]}" "${strays[@]}"; do echo own | install -D /dev/stdin "/srv/$name"; done
arrives bundle
for name in "${spared[@]}"; do has_text "/srv/$name" own; done
for name in "${strays[@]}" conf/gone; do [ ! -e "/srv/$name" ] || fail "$name stays"; done
exits 1 grep -q 'private note' site.ccm || fail "a comment is packed"

# A role in a subfolder names a folder beside it. Its caller names it plainly, or by a computed path.
mkdir site/hosts; manifest site/hosts/role.yaml <<<'- file: [/srv/conf: {ensure: directory, source: ../conf, recurse: true, purge: true}]'
manifest site/hosts/gw.yaml <<<'- apply: [role.yaml: {}]'
manifest site/manifest.yaml <<<"- apply: [\"hosts/{{ 'role' }}.yaml\": {}]"
for top in site/hosts/gw.yaml site; do
    echo old >/srv/conf/old.conf; TOP=$top arrives bundle
    for name in own.key above sub/id; do has_text "/srv/conf/$name" own; done
    [ ! -e /srv/conf/old.conf ] || fail "$top keeps the stray file"
done
