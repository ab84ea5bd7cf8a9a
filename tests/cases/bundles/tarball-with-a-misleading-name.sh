# The z was forgotten in `tar cf site.tar.gz`, or a tarball has the ending of another format.
# Right: the content decides, as for tar. Only a .ccm file must be a signed bundle.
. "$LIB/packing.sh"
need xz
mkdir BZh91AY; manifest BZh91AY/manifest.yaml <<<'- file: [/srv/done: {ensure: present}]'
for flag in --format=gnu --format=v7 --gzip --xz; do
    for name in site.tar.gz site.tgz site.tar site.tar.zst site.yaml site; do
        tar $flag -cf $name BZh91AY; rm -f /srv/done; applies $name
        [ -e /srv/done ] || fail "$name with $flag is not applied"
    done
done
tar cf site.ccm BZh91AY; refuses 1 'not a bundle' site.ccm
rm site site.ccm; mv BZh91AY site; packs; mv site.ccm site.tgz
stable site.tgz --key key.pub; refuses 1 'no key is trusted' site.tgz
# This manifest has the magic word of tar at its place in a header.
{ printf '#%255smustard\n' ''; cat site/manifest.yaml; } >m.yaml; stable m.yaml
