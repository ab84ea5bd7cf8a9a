# An administrator renames a site in the record, as the warning says, with an editor of Windows. Later, the record is damaged.
# Right: the edited record works. The damaged one is kept.
. "$LIB/retire.sh"
record=/var/lib/ccm/sites
SITE=old revision <<<"$(files a b c)"; applies
revision <<<"$(files a b c)"; applies
revision <<<"$(files a b)"; applies; reports 'replace its name with lora'
sed -i 's/"old"/"lora"/; s/$/ \r/; 1s/^/\xef\xbb\xbf/' $record
revision <<<"$(files a)"; applies; gone /srv/{b,c}; stable

echo nonsense >>$record; cp $record before
applies; reports WARN sites.damaged; quietly cmp before $record.damaged; has_modes 600 $record.damaged
