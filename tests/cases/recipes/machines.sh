# The cookbook's recipes for a read-only root, and for taking over a machine, on a used machine.
# Right: only the named files change, and the file systems are read-only again. Taking over changes nothing.
# Tier: slow
. "$LIB/recipes.sh"
need sshd ssh scp
used_machine

recipe cookbook 'Set the host name'
old=$(hostname); rm -f /etc/hostname; echo "$old" >/etc/hostname; printf '\n127.0.1.1 %s\n' "$old" >>/etc/hosts
follow
holds test "$(hostname)" = sensor1; holds eval 'getent hosts sensor1 | grep -q ^127.0.1.1'
edited /etc/hostname "-$old" +sensor1
edited /etc/hosts "-127.0.1.1 $old" '+127.0.1.1 sensor1'
hostname "$old"; changed_only

# The card has not booted yet, and then it has.
recipe cookbook 'A Raspberry Pi that keeps its name'
mkdir -p /etc/cloud; rm -rf /var/lib/cloud
follow; changed_only
recipe cookbook 'A Raspberry Pi that keeps its name'
mkdir -p /var/lib/cloud/instance
follow; holds test -f /etc/cloud/cloud-init.disabled
changed_only 'added /etc/cloud/cloud-init.disabled'

recipe cookbook 'A read-only root'
manifest site.yaml <<'END'
- file: [/etc/motd: {ensure: present, content: "New\n"}]
- file: [/boot/firmware/cmdline.txt: {ensure: present, into: words, values: {quiet: null}}]
END
mkdir -p /boot/firmware; echo 'root=/dev/mmcblk0p2 quiet ro' >/boot/firmware/cmdline.txt
commands=("$(quoted 'ccm apply')")
watch; mount --bind /boot/firmware /boot/firmware
for folder in / /boot/firmware; do quietly mount -o remount,bind,ro $folder; done
follow
for folder in / /boot/firmware; do holds test ! -w $folder; done
edited /etc/motd '-Old news' +New
edited /boot/firmware/cmdline.txt '-root=/dev/mmcblk0p2 quiet ro' '+root=/dev/mmcblk0p2 ro'
changed_only

# `nas` is this machine, and has this ccm.
recipe capture 'Start from an existing machine'
id ann >/dev/null 2>&1 || useradd -m ann
install -m 640 -g team /dev/stdin /etc/exports <<<'/srv/drop 10.0.0.0/24(rw)'
rm -rf ~/.ssh ~/.bashrc; mkdir -m 700 ~/.ssh; usermod -p '*' root; ssh-keygen -A >/dev/null
cp /case/old-key.pub ~/.ssh/authorized_keys; echo "nas $(cat /etc/ssh/ssh_host_ed25519_key.pub)" >~/.ssh/known_hosts
printf '%s\n' 'Host nas' 'HostName 127.0.0.1' 'HostKeyAlias nas' 'IdentityFile /case/old-key' 'UpdateHostKeys no' >~/.ssh/config
watch; mkdir /run/sshd; quietly /usr/sbin/sshd -o ListenAddress=127.0.0.1; listens 22
succeeds "$(grep '^ccm capture' excerpt.txt)"
holds grep -q 'group: team, mode: "0640"' nas/manifest.yaml
succeeds "$(grep '^ccm apply' excerpt.txt)"
holds grep -q '^Dry run: nothing would change' out.txt
changed_only
