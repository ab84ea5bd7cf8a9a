# A run writes 30 files, changes a mode, removes a file, and fails at its last resource. Then the power is cut.
# Right: all that the run has reported is on the disk.
. "$LIB/ext4.sh"
card; touch /srv/key /srv/gone; sync -f /srv
{ files 30 new; echo "- file: [/srv/gone: {ensure: absent}, /srv/key: {ensure: present, mode: '0600'}]"; echo '- line: [/srv/none: {line: x}]'; } | manifest
ends 6 ccm apply --detailed-exitcodes m.yaml
cut_power card; has_files 30 new /after/card/srv/f
[ ! -e /after/card/srv/gone ] && [ "$(stat -c %a /after/card/srv/key)" = 600 ] || fail "the removal or the mode is lost"
