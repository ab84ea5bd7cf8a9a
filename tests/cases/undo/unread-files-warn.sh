# A local trial changes files of sshd and the firewall. Right: with --allow-irreversible, a warning names each file that nothing has read after its last change.
# Tier: slow
need systemctl
mkdir -p /etc/ssh/sshd_config.d role
printf '#!/bin/sh\necho port 22\n' | install /dev/stdin /usr/bin/mock
cp /usr/bin/mock /opt/own-script
sshd='- file: {name: /etc/ssh/sshd_config.d/a.conf, alias: config, ensure: present, content: Banner new}'
other='- file: {name: /srv/other, alias: config, ensure: present, content: new}'
follows() { echo "- exec: {name: $1, provider: shell, refreshonly: true, subscribe: ['$2']}"; }
runs() { echo "- exec: {name: $1, undo: 'true'}"; }
warnings() {
    printf '%s\n' "${@:2}" | manifest
    applies --confirm-within 10m --allow-irreversible m.yaml
    [ "$(grep -c 'nothing reloads' out.txt)" = "$1" ] || fail "not $1 for ${*:2}"
    mv out.txt run.txt; ends 0 ccm undo
}
warnings 2 "$sshd" '- file: {name: /etc/nftables.conf, ensure: present, content: new}'
warnings 0 "$sshd" "$(follows 'mock own script' 'file#/etc/ssh/*')"
warnings 0 "$sshd" "$(runs 'mock systemctl reload ssh')"
warnings 1 "$sshd" "$(runs 'mock systemctl reload ssh')" "$(runs 'sed -i s/new/newer/ /etc/ssh/sshd_config.d/a.conf')"
warnings 1 "$sshd" "$(follows 'mock sshd -t' file#config)"
for check in '/usr/sbin/sshd -f /etc/a -t' 'sshd -qt && echo ok' 'sshd -f a -T | grep -q port'; do
    warnings 1 "$sshd" "$(follows "mock $check" file#config)"
done
warnings 0 "$sshd" "$(follows 'mock sshd -f a -t && mock systemctl reload ssh' file#config)"
exits 1 grep 'cannot tell' run.txt || fail "a reload is doubted"
warnings 0 "$sshd" "$(follows 'mock sshd -f a -t && /opt/own-script' file#config)"
grep -q 'a.conf changes, and ccm cannot tell' run.txt || fail "an unknown command is trusted silently"
mkdir -p /etc/systemd/network; touch /etc/ssh/{sshd_config,ssh_host_rsa_key} /etc/systemd/network/a.network
for row in 0:ssh/sshd_config 1:ssh/ssh_host_rsa_key 1:systemd/network/a.network; do
    warnings "${row%:*}" "- file: {name: /etc/${row#*:}, ensure: present, mode: '0640'}" "$(runs "chmod 660 /etc/${row#*:}")"
done
printf '%s\n' "$other" "$(follows 'mock own script' file#config)" | manifest role/manifest.yaml
warnings 1 "$sshd" '- apply: {name: role/manifest.yaml}'
