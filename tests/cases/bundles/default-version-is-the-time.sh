# Bundles are made without --counter, with and without SOURCE_DATE_EPOCH.
# Right: the version is that time, and above that of a replaced bundle. With the variable, two builds are equal.
. "$LIB/marked-site.sh"
trust_key; site one; mkdir a b
version() { sed -n 's/^site version \([0-9]*\),.*/\1/p' out.txt; }
before=$(date +%s); sign site.ccm
[ "$(version)" -ge "$before" ] && [ "$(version)" -le "$(date +%s)" ] || fail "the version is $(version)"
export SOURCE_DATE_EPOCH=1700000000
sign a/site.ccm; sleep 1; sign b/site.ccm; has_text <(version) 1700000000
cmp a/site.ccm b/site.ccm || fail "two builds differ"
sign a/site.ccm; has_text <(version) 1700000001
SOURCE_DATE_EPOCH=today ends 1 ccm bundle create site -o b/site.ccm --key site.key
grep -q 'SOURCE_DATE_EPOCH must be' out.txt || fail "$(cat out.txt)"
