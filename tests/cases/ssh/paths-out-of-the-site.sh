# A site and a single manifest compute the name of a file above their folder. Somebody has put such files on the target.
# Right: they are not used, and the error has the name as it is written. A path that leaves the folder and comes back works.
# Tier: slow
. "$LIB/ssh.sh"
target gate 2201; installed
mkdir site; echo own >site/own
manifest role.yaml <<<'- file: [/srv/a: {ensure: present, content: planted}]'
on gate tee /tmp/role.yaml /role.yaml <role.yaml >/dev/null
for resource in 'apply: ["../{{ Facts.x }}": {}]' 'file: [/srv/a: {ensure: present, source: "../{{ Facts.x }}"}]' \
    "file: [/srv/a: {ensure: present, content: \"{{ file('../' + Facts.x) }}\"}]"; do
    manifest site/manifest.yaml <<<"- $resource"; cp site/manifest.yaml site/alone.yaml
    for call in site site/alone.yaml; do
        refuses 4 'a file may not have been sent' --fact x=role.yaml --host gate $call; says ' site/../role.yaml'
        exits 1 grep ccm-sent out.txt || fail "the path of the target is shown"
    done
    on gate test ! -e /srv/a || fail "a file of the target was used for: $resource"
done
manifest site/manifest.yaml <<<'- apply: ["{{ Facts.x }}": {}]'; cp site/manifest.yaml site/alone.yaml
on gate mkdir -p /srv/disk/etc
for call in site site/alone.yaml '--root /srv/disk site' '--root /srv/disk site/alone.yaml'; do
    refuses 4 'is outside the files that came with the manifest' --fact x=../../../../../../../../../../../../../../tmp/role.yaml --host gate $call
done
manifest site/manifest.yaml <<<'- file: [/srv/a: {ensure: present, source: ../site/own}]'
applies --host gate site
[ "$(on gate cat /srv/a)" = own ] || fail "the target has: $(on gate cat /srv/a)"
no_sites gate || fail "the site stays: $(sites gate)"
# A missing absolute path is a file of the target.
manifest site/alone.yaml <<<'- file: [/srv/b: {ensure: present, source: "{{ Facts.x }}"}]'
refuses 4 /srv/missing --fact x=/srv/missing --host gate site/alone.yaml
exits 1 grep 'may not have been sent' out.txt || fail "the hint is about a file of the target"
