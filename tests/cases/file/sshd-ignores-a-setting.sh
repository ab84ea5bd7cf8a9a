# Passwords are switched off in a drop-in or block, but sshd reads the drop-in of cloud-init first.
# Right: a dry run warns, and each run fails. They name the line that wins, whichever type has written the setting.
# Tier: slow
. "$LIB/sshd-files.sh"
# fails PLACE: two runs fail, and name that place.
fails() { refuses 4 "from $1:"; refuses 4 "from $1:"; uses "$yes"; }
loses() { site "$@"; warns "from $cloud:1:" --noop m.yaml; fails $cloud:1; }
own=$main.d/99-hardening.conf
mkdir -p tree/ssh/sshd_config.d; echo "$no" >"tree${own#/etc}"

loses "$(writes $own "$no" "validate: sshd -t -h $PWD/key -f %")"; has "PasswordAuthentication at $own:1"
loses "$(writes $own "$no" 'replace: false')"
loses "$(writes $main "$no" 'into: block')"
loses "$(writes $main "Include sshd_config.d/*.conf\n$no")"
loses "file: [$own: {ensure: present, source: tree${own#/etc}}]"
loses "file: [$own: {ensure: present, into: ini, values: {PasswordAuthentication: 'no'}}]"
loses 'file: [/etc: {ensure: directory, recurse: true, source: tree}]'
loses "scaffold: [$main.d: {ensure: present, source: tree/ssh/sshd_config.d}]"

# These resources leave the winning line in place.
loses "file: [$main.d: {ensure: directory, recurse: true, purge: true, keep: ['50-*'], source: tree/ssh/sshd_config.d}]"
loses "$(writes $own "$no")" "file: [$cloud: {ensure: present, mode: '0600'}]"
loses "$(writes $own "$no")" "$(writes $cloud '# seed' 'replace: false')"
loses "$(writes $own "$no")" "file: [$cloud: {ensure: absent, control: {if: 'false'}}]"

site "link: [$own: {ensure: present, target: $PWD/tree${own#/etc}}]"; fails $cloud:1
site "$(writes $main "$yes\n$no")"; warns "from $main:1:" --noop m.yaml; fails $main:1

# sshd does not read the drop-in at all.
site "$(writes $main.d/00-own "$no")"; warns 'sshd does not read' --noop m.yaml; refuses 4 'sshd does not read'; uses "$yes"
site "line: [$own: {create: true, line: $no}]"; echo 'Port 22' >$main; warns 'sshd does not read' --noop m.yaml; refuses 4 'sshd does not read'; uses "$yes"
