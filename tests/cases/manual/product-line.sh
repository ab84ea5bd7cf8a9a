# A maker follows docs/product-line.md as printed, with 40 devices in three revisions at four places.
# Right: the card gets its values, and its record has the release's digest. A renamed place changes exactly its own devices.
# A broken rule fails without the identity, and no bundle is written.
# Tier: slow
. "$LIB/recipes.sh"
. "$LIB/transcript.sh"
need age age-keygen
# step HEADING: writes the files of that section.
step() {
    section product-line "$1" >page.txt
    [ -s page.txt ] || fail "the page has no section '$1'"
    awk '/^```/ { file = NF == 2 && $2 ~ /\./ ? $2 : ""; next } file { print >file }' page.txt
}
# commands: runs the section's commands, with their output in out.txt.
commands() { ends 0 sh -ec "$(block console <page.txt | sed -n 's/^\$ //p')"; }
mkdir -p line/data line/roles/gateway card/etc; echo common >card/etc/hostname

step 'Layer the data'; commands
places=(north harbour south east) revisions=(a c b)
for name in north south east; do sed "s/Harbour/$name/" line/data/harbour.yaml >line/data/$name.yaml; done
for name in a c; do sed "s/ttyUSB0/tty$name/" line/data/rev-b.yaml >line/data/rev-$name.yaml; done
for number in {1..16} {18..40}; do
    sed "s/harbour/${places[number % 4]}/; s/rev-b/rev-${revisions[number % 3]}/" line/gw17.yaml >"line/gw$number.yaml"
    echo "  gw$number: { manifest: gw$number.yaml }" >>line/mesh.yaml
done

step 'Sign the bundles'; commands; cp out.txt first.txt; cp page.txt signing.txt
[ "$(find release -name '*.ccm' | wc -l)" = 40 ] || fail "the release has $(ls release)"
digest=$(sed -n 's/^gw17 .*, digest //p' first.txt)

grep -q 'not checked.*for gw1 and 39 more.*token' first.txt || fail "the unchecked rule is not named: $(head -3 first.txt)"

step 'In the factory'; commands
has_text card/etc/gateway.conf 'Harbour ttyUSB0 30 s3cret-token'
refuses 1 gw18 release/gw18.ccm --key line.pub --node gw17 --root card

step 'What is on device 17, and why?'; commands
grep -q "^gw17 version [0-9]*: applied at .*, digest ${digest:?}" out.txt || fail "the card says $(head -1 out.txt)"
has_text <(grep ' = ' out.txt) "$(block console <page.txt | grep ' = ')"

step 'Compare two releases in CI'; compare=$(block 'sh not run' <page.txt)
cp -r line old; rm device.identity
ends 0 sh -ec "$compare"
sed -i s/Harbour/Quay/ line/data/harbour.yaml; rm -r trees-*
ends 1 sh -ec "$compare"
harbour=$(printf 'gw%s\n' {1..40..4} | sort)
has_text <(sed -n 's,^diff -r trees-old/\([^/]*\)/.*,\1,p' out.txt | sort) "$harbour"
cp signing.txt page.txt; commands
has_text <(grep ^gw out.txt | grep -vxFf first.txt | cut -d' ' -f1 | sort) "$harbour"

sed -i 's/poll: 30/poll: 1/' line/data/south.yaml; sed -i s/Quay/Pier/ line/data/harbour.yaml
ends 1 sh -ec "$compare"; grep -q '"poll"' out.txt || fail "the check says $(cat out.txt)"
before=$(cksum release/*)
ends 1 eval "$(block console <page.txt | sed -n 's/^\$ //p')"
[ "$(cksum release/*)" = "$before" ] || fail "a release with a mistake was written"
