# imager: a machine named pi, as cloud-init leaves it with the `manage_etc_hosts: true` of Raspberry Pi Imager.
imager() {
    rm -rf /etc/cloud /etc/host{s,name}; mkdir -p /etc/cloud/templates /var/lib/cloud/instance; touch /etc/cloud/cloud.cfg
    hostname pi; echo pi >/etc/hostname
    printf '%s\n' "# Your system has configured 'manage_etc_hosts' as True." '127.0.1.1 pi pi' '127.0.0.1 localhost' >/etc/hosts
}
