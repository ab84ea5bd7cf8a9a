# A bundle with a file of 2 MB is applied.
# Right: its content is hashed once, and a changed byte is still refused.
# Tier: slow
. "$LIB/instructions.sh"
one_hash; ends 0 ccm bundle keygen -s site.key -p site.pub
mkdir small large; echo x >small/data; blob large/data
for name in small large; do
    echo "- file: [/srv/$name: {source: data}]" | manifest $name/manifest.yaml
    ends 0 ccm bundle create $name --key site.key --name $name --counter 1 -o $name.ccm
done
counted ccm apply --key site.pub small.ccm; base=$count
counted ccm apply --key site.pub large.ccm; cmp large/data /srv/large || fail "wrong content"
count=$((count - base)); echo "$count $hash"; hashes 15 "the bundle"
sed -i 's/record 777 /RECORD 777 /' large.ccm
ends 1 ccm apply --key site.pub large.ccm; grep -q 'differs from what was signed' out.txt || fail "$(tail -1 out.txt)"
