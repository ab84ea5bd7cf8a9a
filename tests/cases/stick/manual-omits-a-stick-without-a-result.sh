# A stick has NTFS, or has the bundle in a zip of another name. The device gives no signal and no result, and its LED stays lit.
# Right: the manual says what a missing result means, and names these causes.
. "$LIB/stick.sh"
bundle 1; is_applied OK 1
empty_stick; echo PK >/srv/sticks/sda/update.zip; plug ''
for cause in NTFS APFS 'Mac OS Extended' zip; do
    grep 'Without a new result' /checkout/docs/stick.md | grep -q "$cause" || fail "docs/stick.md does not name $cause"
done
