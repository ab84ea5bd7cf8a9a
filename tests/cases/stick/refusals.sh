# Somebody plugs in sticks that are unsigned, foreign, cut short, old or huge, and one that changes while it is read.
# Right: each gets only the refusal, and nothing on the device changes.
. "$LIB/stick.sh"
SITE=/srv/sticks/sda/site.ccm
bundle 2; is_applied OK 2

bundle 3; tar -cf $SITE site; is_refused 'valid signature'
bundle 3; : >$SITE; is_refused 'valid signature'
bundle 3; truncate -s 2100 $SITE; is_refused 'valid signature'
quietly ccm bundle keygen -s other.key -p other.pub
SECRET=other.key bundle 3; is_refused 'valid signature'
bundle 1; is_refused 'version 1'
bundle 2 '- exec: [id: {}]'; is_refused 'version 2 is not newer than version 2'
# The site has no value for this device.
bundle 3; printf '%s\n' data: '  # @require' '  station:' >>site/manifest.yaml
quietly ccm bundle create site -o $SITE --key site.key --name site --counter 3; is_refused station

# The data partition has 16 MiB.
bundle 3; head -c 40M /dev/urandom >$SITE; is_refused 'valid signature'
bundle 3; head -c 40M /dev/zero >>$SITE; is_refused 'much larger than its signed content'
head -c 9M /dev/urandom >site/video
bundle 3 '- file: [/srv/video: {source: video}]'; is_refused 'KiB free'
rm site/video

# After its verification, the stick gives a longer file with another manifest.
bundle 3; sed 's/echo 3/echo 6/' $SITE >forged.ccm; head -c 40M /dev/zero >>forged.ccm
echo 'dd() { command dd "$@" if=/case/forged.ccm && wc -c <"$copy" >/case/copied; }' >>/etc/default/ccm-stick
is_refused 'manifest.yaml'; has_text copied 65536
has_runs 2
