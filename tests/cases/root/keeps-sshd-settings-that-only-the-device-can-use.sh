# An image links sshd's files to a data partition, or listens on an interface that only the device has.
# Right: each run succeeds, although `sshd -t` fails on the build machine. A wrong setting is still put back.
need sshd busybox
image() {
    rm -rf /img; busybox_system /img
    install -D /usr/sbin/sshd /img/usr/sbin/sshd; "$LIB/copy-libraries.sh" /usr/sbin/sshd /img
    ssh-keygen -A >/dev/null; cp -a /etc/ssh /etc/passwd /etc/group /img/etc
}
for resource in \
    'link: [/etc/ssh/sshd_config: {target: /data/sshd_config, force: true}]' \
    'link: [/etc/ssh: {target: /data/ssh, remove_directory: true}]' \
    'file: [/etc/ssh/sshd_config.d/a.conf: {content: "ListenAddress fe80::1%br-lan\n"}]'
do
    image; echo "- $resource" | manifest
    applies --root /img m.yaml; stable --root /img m.yaml
done
image; echo '- file: [/etc/ssh/sshd_config: {ensure: absent}]' | manifest
ends 4 ccm apply --root /img m.yaml
[ -f /img/etc/ssh/sshd_config ] || fail "sshd_config is gone"
