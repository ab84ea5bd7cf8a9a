# A local trial and an undoable run reach a reboot.
# Right: a trial never reboots. An undo does not run the command, and cancels the wait.
# Tier: slow
. "$LIB/boots.sh"
need systemctl
program reboot; printf old >/srv/config
board new | manifest
refuses 8 'Confirm the trial' --confirm-within 10m m.yaml
ends 0 ccm undo; calls reboot 0; has_text /srv/config old
board old | manifest; applies

for count in 1 2 3 4; do
    board new | manifest; ends 8 ccm apply --undoable m.yaml
    ends 0 ccm undo; calls reboot $count
done
ends 8 ccm apply --confirm-within 10m m.yaml; ends 0 ccm confirm
refuses 8 'Reboot the machine' --confirm-within 10m m.yaml
applies --select 'file#/srv/config' m.yaml
boot; applies; calls reboot 4; has_text /srv/later new
