# A site of 3 MB goes over 512 kbit/s.
# Right: the notice counts what has arrived, and not what ssh has buffered.
# Tier: system
. "$LIB/ssh.sh"
. "$LIB/downloads.sh"
. "$LIB/slow-line.sh"
target pi 2201; installed
noise app 3000000; manifest <<<'- file: [/srv/app: {ensure: present, source: app}]'
slow 512
CCM_NOTICE_AFTER=20s ccm apply --host pi m.yaml >out.txt 2>&1 &
within 60 grep -q 'sending the site: .* MB of' out.txt || fail "no notice: $(cat out.txt)"
sent=$(bytes) shown=$(awk -F 'the site: ' '/ MB of/ { printf "%d", $2 * 1e6; exit }' out.txt)
[ "$shown" -gt 0 ] && [ "$shown" -le "$sent" ] || fail "$shown bytes are shown, but $sent were sent"
