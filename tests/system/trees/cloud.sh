# Debian with apt and cloud-init, which reads only the local seed. It is off until a test removes cloud-init.disabled.
mv lib/systemd/system-generators/cloud-init-generator tree
. tree/debian.sh
mv tree/cloud-init-generator lib/systemd/system-generators
chroot . systemctl --quiet enable cloud-init-local cloud-init cloud-config cloud-final
touch etc/cloud/cloud-init.disabled
printf '%s\n' 'datasource_list: [NoCloud]' 'network: {config: disabled}' 'ssh_deletekeys: false' 'ssh_genkeytypes: [ed25519]' \
    'locale: false' 'apt: {preserve_sources_list: true}' >etc/cloud/cloud.cfg.d/99_test.cfg
mkdir -p var/lib/cloud/seed/nocloud
echo 'instance-id: board' >var/lib/cloud/seed/nocloud/meta-data
echo 'deb [trusted=yes] http://192.168.1.2:8080 ./' >etc/apt/sources.list
