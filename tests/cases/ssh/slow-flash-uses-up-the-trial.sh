# A trial over ssh changes one file. The flash takes longer for the copy of ccm than the trial's time.
# Right: the time starts after the copy, and the trial is kept.
# Tier: system
. "$LIB/flash.sh"
. "$LIB/ssh.sh"
need systemctl strip
strip -o sent /usr/local/bin/ccm
imitate slow /var/lib/ccm $(($(stat -c %s sent) / (${SHORT_TRIAL%s} + 10)))
target gate 2201
manifest <<<'- file: [/etc/gate.conf: {ensure: present, content: new}]'
applies --host gate --confirm-within $SHORT_TRIAL m.yaml
says 'is kept'; has_text /etc/gate.conf new
