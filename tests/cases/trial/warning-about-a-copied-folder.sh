# A trial copies /etc/config, in which `firewall` stays as it is.
# Right: the warning does not claim that this file changes.
need systemctl
mkdir /etc/config; echo 'config defaults' >/etc/config/firewall
cp -a /etc/config .; echo 'config system' >config/system
manifest <<<'- file: [/etc/config: {ensure: directory, recurse: true, source: config}]'
applies --allow-irreversible --confirm-within 10m m.yaml
quietly grep '/etc/config/firewall is in a directory that changes' out.txt
ends 0 ccm confirm
