# cloud_machine LINE...: the files that cloud-init 25.1 leaves on a machine named vm, with these lines of user data.
# Its meta data has no host name.
cloud_machine() {
    rm -rf /etc/cloud /etc/host{s,name}; mkdir -p /etc/cloud /var/lib/cloud/{instance,data} /run/cloud-init; touch /etc/cloud/cloud.cfg
    hostname vm; echo vm | tee /etc/hostname >/var/lib/cloud/data/previous-hostname; echo '127.0.0.1 localhost' >/etc/hosts
    echo '{"fqdn": "vm", "hostname": "vm"}' >/var/lib/cloud/data/set-hostname
    echo '{"ds": {"meta_data": {"instance-id": "a"}}}' >/run/cloud-init/instance-data.json
    printf '%s\n' '#cloud-config' "$@" >/var/lib/cloud/instance/cloud-config.txt
    printf '%s\n' "$@" | sed 's/\(.*\): \(.*\)/"\1": "\2"/; s/"true"/true/' | paste -sd, | sed 's/.*/{&}/' >/run/cloud-init/combined-cloud-config.json
}
# meta_data_names NAME: the meta data has this host name.
meta_data_names() { echo "{\"ds\": {\"meta_data\": {\"instance-id\": \"a\", \"local-hostname\": \"$1\"}}}" >/run/cloud-init/instance-data.json; }
