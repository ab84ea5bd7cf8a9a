# The root overlay of docs/offline.md is shipped to a used machine.
# Right: the board's file, the link and the sticky folder arrive. The deleted file goes, and nothing else changes.
# Tier: slow
. "$LIB/recipes.sh"
used_machine; unplug

recipe offline 'Ship a root overlay'
# The commands run under the umask 077, which would make these folders more private than their manifest.
mkdir -p gateway/common/var/spool
follow
has_text /etc/gateway.conf 'mode = router'; has_modes 1777 /var/spool/gateway
holds [ "$(readlink /etc/resolv.gateway)" = /run/resolv.conf ]
changed_only 'added /etc/@(gateway.conf|resolv.gateway)' 'added /var/spool/gateway' 'added /var/lib/ccm?(/sites)'
