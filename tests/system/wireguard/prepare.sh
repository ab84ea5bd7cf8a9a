# Completes the unpacked Debian in the working directory: prepare.sh KERNEL
test -f opt/test/check.sh
version=${1##*/vmlinuz-}
mkdir -p lib/modules
cp -r "${1%/boot/*}/lib/modules/$version" lib/modules
chroot . depmod "$version"
echo 0123456789abcdef0123456789abcdef >etc/machine-id
# These take long under emulation, and do nothing for the network.
rm -f lib/systemd/system-generators/* etc/systemd/system/*.wants/* lib/systemd/system/multi-user.target.wants/*
find lib/systemd/system/sysinit.target.wants -type l ! -name systemd-sysctl.service ! -name systemd-journald.service -delete
cat >etc/systemd/system/test.service <<'END'
[Unit]
Wants=multi-user.target
After=multi-user.target
SuccessAction=reboot-immediate
FailureAction=reboot-immediate
[Service]
Type=oneshot
ExecStart=/bin/sh -c 'sh -eu /opt/test/check.sh 2>&1 | cat >/dev/console; sync'
END
