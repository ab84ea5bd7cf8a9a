# A copy onto / has `owner`, `group` and `mode`, as is usual with Ansible.
# Right: the files get them, and the machine's own folders stay as they are.
. "$LIB/overlay-checkout.sh"
useradd -m ann; chmod 700 /root; chmod 1777 /var/tmp
copy_to / 'owner: root, group: root, mode: "0644"'; put root/.vimrc; put var/tmp/.gitkeep; put home/ann/README
arrives tarball
has_modes 700 /root; has_modes 1777 /var/tmp; has_owner /home/ann ann; has_owner /home/ann/README root
