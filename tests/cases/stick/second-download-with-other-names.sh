# Browsers and file managers number their copies in several ways. Some copies are old, cut short, or have another key.
# Right: the highest version with a valid signature is applied, and the result names its file and the others.
need busybox
. "$LIB/stick.sh"
only_busybox
version=1; bundle 1; is_applied OK 1
for name in 'site (9).ccm' 'site (10).ccm' 'site(1).ccm' site-1.ccm 'site 2.ccm' site_2.ccm 'site[1].ccm' 'SITE (3).CCM' 'site.ccm (1)' site.ccm; do
    bundle_at "sda/$name" $((++version)); is_applied OK $version; has_result OK "file $name"
done

empty_stick; bundle_at 'sda/site (1).ccm' 20; is_applied OK 20
quietly ccm bundle keygen -s other.key -p other.pub
SECRET=other.key bundle_at 'sda/site (2).ccm' 99
bundle_at 'sda/site (3).ccm' 98; truncate -s 2100 '/srv/sticks/sda/site (3).ccm'
bundle_at 'sda/site copy.ccm' 97; bundle_at sda/site.ccm.part 96
bundle_at 'sda/site (4).ccm' 21; is_applied OK 21
has_result OK 'site (3).ccm is not a whole bundle'; has_result OK 'ignored site copy.ccm'
rm -r /srv/sticks/sda/{results,site\ \([14]\).ccm}; is_refused 'site (2).ccm is not a whole bundle'

# After this run, no bundle on the stick has the device's key.
empty_stick; bundle_at sda/site.ccm 21
bundle_at 'sda/site (1).ccm' 22 "- file: [/etc/choria/ccm/keys/site.pub: {source: /case/other.pub}]"; is_applied OK 22
