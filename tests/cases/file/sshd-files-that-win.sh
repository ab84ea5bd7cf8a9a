# A site's settings come before those of cloud-init, or the site removes those, or it overrides its own on purpose.
# Right: no warning, also in a dry run.
# Tier: slow
. "$LIB/sshd-files.sh"
wins() { site "$@"; warnings 0 ''; uses "$no"; }
early=$(writes $main.d/10-site.conf "$no\nPort 22") late=$(writes $main.d/90-more.conf "$no\nPort 2200\nMatch User scanner\n$yes")
mkdir tree; echo "$no" >tree/99-copy.conf

wins "$early" "$late"
wins "$late" "$early" "$(writes $main.d/README 'This is\nThis was')"
wins "$late" "line: [$main.d/00-first.conf: {create: true, line: $no}]"
wins "$late" "file: [$cloud: {ensure: absent}]"
wins "$late" "line: [$cloud: {pattern: ^Password, line: $no}]"
wins "$late" "file: [$main.d: {ensure: directory, recurse: true, purge: true, source: tree}]"
wins "$(writes $main "$no" 'into: block, position: start')"

printf -- '- %s\n' "$(writes $main.d/10-jump.conf 'AllowTcpForwarding yes')" "$(writes $cloud '# emptied')" | manifest jump.yaml
wins "$(writes $main "Include $main.d/*.conf\nAllowTcpForwarding no\n$no")" 'apply: [jump.yaml: {}]'; uses 'AllowTcpForwarding yes'

# The site adds the `Include` later, or the machine has it in a block.
site "$early" "line: [$main: {line: Include $main.d/1*.conf}]"; echo 'Port 22' >$main; warnings 0 ''; uses "$no"
site "$early"; printf '%s\n' 'Port 22' 'Match all' "Include $main.d/*.conf" >$main; warnings 0 ''
for pattern in "$main.d/[0-1][!a]?*.conf" '/etc/ssh/*.d/1*.conf'; do
    site "$early"; printf '%s\n' 'Port 22' "Include $pattern" >$main; warnings 0 ''; uses "$no"
done

# The ignored line is not the site's, and sshd does not read a backup.
site "$(writes $main 'MaxAuthTries 3' 'into: block')" "file: [$main: {ensure: present, mode: '0600'}]" "file: [$main.orig: {ensure: present, source: $main}]"
echo "$no" >>$main; warnings 0 ''
