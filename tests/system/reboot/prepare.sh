# Completes the unpacked system in the working directory: prepare.sh SYSTEM KERNEL
test -f reboot/ccm
version=${2##*/vmlinuz-}
from=${2%/boot/*}/lib/modules/$version
mkdir -p "lib/modules/$version" usr/share/zoneinfo/Asia boot dev proc sys srv
# Without subdirectories, as OpenWrt has them.
cp "$from"/modules.* "$from/kernel/drivers/net/dummy.ko" "lib/modules/$version"
cp /usr/share/zoneinfo/Asia/Tokyo usr/share/zoneinfo/Asia
tar -czf reboot/app.tar.gz -C reboot templates
# The manifest must win against a setting that is read late.
echo 'vm.swappiness = 44' >>etc/sysctl.conf
. "reboot/systems/$1.sh"
prepare
echo '/dev/nvme0n1 / ext4 defaults 0 0' >>etc/fstab
