# The root overlay of docs/offline.md is shipped to a used machine.
# Right: its file, its link and its sticky folder arrive, and nothing else changes.
# Tier: slow
. "$LIB/recipes.sh"
used_machine; unplug

recipe offline 'Ship a root overlay'
follow
has_text /etc/gateway/gateway.conf 'mode = bridge'; has_modes 1777 /var/spool/gateway
holds [ "$(readlink /etc/gateway/resolv.conf)" = /run/resolv.conf ]
changed_only 'added /etc/gateway?(/gateway.conf|/resolv.conf)' 'added /var/spool/gateway'
