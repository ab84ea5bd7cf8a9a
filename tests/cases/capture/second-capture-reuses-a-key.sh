# The user adds a second stack to a site: captures it, copies its files and its resource, and lists both files of secrets.
# Right: each stack keeps its own password.
. "$LIB/capture.sh"
put /srv/wiki/.env 644 DB_PASSWORD=hush-wiki
put /srv/cloud/.env 644 DB_PASSWORD=hush-cloud
captures /srv/wiki
ends 0 ccm capture -o more /srv/cloud
cp -r more/files site/; cp more/secrets.yaml site/more.yaml
grep -F -- '- /srv/cloud/.env:' more/manifest.yaml >>site/manifest.yaml
sed -i 's/\[secrets.yaml/&, more.yaml/' site/manifest.yaml
applies site
grep -q hush-wiki /srv/wiki/.env || fail "the wiki has got the other password"
stable site

# Separate captures of paths that differ only in punctuation, in case, or after 100 characters.
long=$(printf 'a%.0s' {1..120})
for path in a-b/env a_b/env a/b.env A/b.env "$long"/{one,two}; do
    put "/srv/$path" 644 TOKEN=hush
    rm -r more; ends 0 ccm capture -o more "/srv/$path"
    grep hush more/secrets.yaml >>keys.txt
done
[ "$(sort -u keys.txt | wc -l)" = 6 ] || fail "two paths share a key: $(sort keys.txt | uniq -d)"
