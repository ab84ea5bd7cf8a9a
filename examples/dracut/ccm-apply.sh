#!/bin/sh
# Applies /etc/ccm/early.yaml, or early.ccm where there is one, to the file system that is about to become /. dracut sources
# this in its own shell, so nothing here exits; the boot goes on whatever comes of it.

ccm_site=/etc/ccm/early.yaml
[ -e /etc/ccm/early.ccm ] && ccm_site=/etc/ccm/early.ccm

# After a boot with `rw`, the system expects a writable root.
ccm_access=ro
while read -r _ ccm_point _ ccm_options _; do
    [ "$ccm_point" != "$NEWROOT" ] || ccm_access=${ccm_options%%,*}
done </proc/mounts

mount -o remount,rw "$NEWROOT"
CCM_IDENTITY="${CCM_IDENTITY:-$NEWROOT/etc/choria/ccm/identity}" \
    ccm apply --no-report --root "$NEWROOT" "$ccm_site" || echo "ccm: $ccm_site was not applied as a whole" >&2
mount -o "remount,$ccm_access" "$NEWROOT"
