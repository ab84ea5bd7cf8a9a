# Alpine with its root in RAM. The disk is its boot medium, where lbu saves the changes. The tarball also needs chrony.
. tree/alpine.sh
for service in boot/hwclock boot/syslog default/chronyd; do
    [ -f "etc/init.d/${service#*/}" ] || { echo "the tarball has no service ${service#*/}" >&2; exit 1; }
    rm -f etc/runlevels/*/"${service#*/}"
    ln -s "/etc/init.d/${service#*/}" "etc/runlevels/$service"
done
# The machine has no uplink, so chronyd gets no servers.
printf '%s\n' 'local stratum 10' 'cmdport 0' >etc/chrony/chrony.conf
echo LBU_MEDIA=nvme0n1 >>etc/lbu/lbu.conf
echo '/dev/nvme0n1 /media/nvme0n1 ext4 noauto,ro 0 0' >>etc/fstab
mkdir -p media/nvme0n1
mv tree/init tree/next-init
cp tree/diskless-init tree/init
