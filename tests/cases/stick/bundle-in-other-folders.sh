# The bundle lies in folders with odd names, in hidden ones, or too deep. Other sticks have only a packed or renamed bundle.
# Right: the highest version one folder down is applied. A file site*.ccm* is refused by its name, and all else is left alone.
need busybox
. "$LIB/stick.sh"
only_busybox
bundle_at sda/site.ccm/site.ccm 1; echo PK >/srv/sticks/sda/site.ccm.zip; is_applied OK 1
bundle_at 'sda/-März [1] */SITE (1).CCM' 3; bundle_at sda/old/site.ccm 2; is_applied OK 3

empty_stick
for folder in .Trashes '$RECYCLE.BIN' 'System Volume Information' update/update; do bundle_at "sda/$folder/site.ccm" 9; done
touch /srv/sticks/sda/{._site.ccm,site.zip,website.ccm}
plug ''; [ ! -e /srv/sticks/sda/results ] || fail "a stick without a site is written"

for path in site.ccm.tar SITE.CCM.ZIP 'site (1).ccm.crdownload' site-test.ccm update/site.ccm.gz; do
    empty_stick; bundle_at "sda/$path" 9; is_refused "$path"
done
# A Mac has unpacked the bundle.
empty_stick; mkdir /srv/sticks/sda/site.ccm; is_refused site.ccm/
# A damaged bundle at the top does not make way for one that was put aside.
empty_stick; bundle_at sda/later/site.ccm 9; : >/srv/sticks/sda/site.ccm; is_refused 'valid signature'
has_runs '1 3'
