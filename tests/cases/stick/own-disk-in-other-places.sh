# A partition with a site is mounted in several folders, by the device's configuration and by automounters.
# Right: only the automounters below /media and /run/media lose it.
need busybox
. "$LIB/stick.sh"
only_busybox
OWN=(/boot/firmware /mnt/usb /media/logs '/media/my logs' /media/linked /media/unit /media/openwrt /mediafiles)
AUTOMATIC=(/media/usb0 '/media/pi/STICK 1' /run/media/pi/STICK /media/log /media/old)
for folder in "${OWN[@]}" "${AUTOMATIC[@]}"; do mkdir -p "$folder"; quietly mount -t tmpfs /dev/sda "$folder"; done
ln -s /media/linked /srv/link
printf '%s vfat defaults 0 0\n' 'LABEL=LOGS /media/logs/' 'UUID=12AB-34CD /media/my\040logs' '/dev/sda /srv/link' '#/dev/sda /media/old' >>/etc/fstab
mkdir -p /etc/systemd/system /etc/config
printf '%s\n' '[Mount]' What=/dev/sda Where=/media/unit >/etc/systemd/system/media-unit.mount
printf "config mount\n\toption target '/media/openwrt'\n" >/etc/config/fstab

bundle 1; is_applied OK 1
empty_stick; echo PK >/srv/sticks/sda/site.ccm.zip; is_refused site.ccm.zip
for folder in "${OWN[@]}"; do mountpoint -q "$folder" || fail "$folder is unmounted"; done
for folder in "${AUTOMATIC[@]}"; do ! mountpoint -q "$folder" || fail "$folder is still mounted"; done
