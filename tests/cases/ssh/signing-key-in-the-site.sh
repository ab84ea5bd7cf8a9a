# The key that signs bundles lies in the folder that --host sends.
# Right: a warning names the key, and no bundle is made, until .ccmignore lists it. The public key gets no warning.
. "$LIB/ssh.sh"
target gate 2201; installed
mkdir site; manifest site/manifest.yaml <<<'- file: [/srv/site.pub: {ensure: present, source: site.pub}]'
quietly ccm bundle keygen -s site/site.key -p site/site.pub
refuses 0 'site/site.key is a secret key' --host gate site
cp site/site.key copy.key
ends 1 ccm bundle create site -o site.ccm --key copy.key; says 'site/site.key is a secret key'
echo site.key >site/.ccmignore
applies --host gate site
exits 1 grep 'secret key' out.txt || fail "the warning stays"
