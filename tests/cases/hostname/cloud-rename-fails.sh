# The user renames a cloud machine whose user data has `hostname`. cloud-init keeps the new name if it gets the full name
# from its meta data, from `fqdn`, or from a `hostname` with a dot.
# Right: these runs succeed without a warning.
. "$LIB/cloud-init.sh"
. "$LIB/slips.sh"
manifest <<<'- hostname: [web1: {}]'
renames() { applies; unwarned; has_text /etc/hostname web1; }
cloud_machine 'hostname: vm'; meta_data_names ip-10-0-0-5; renames
cloud_machine 'hostname: vm' 'fqdn: vm.example.org'; renames
cloud_machine 'hostname: vm.example.org' 'manage_etc_hosts: true'; echo '# manage_etc_hosts' >>/etc/hosts; renames
cloud_machine 'hostname: vm'; meta_data_names ''; refuses 4 '[cloud-init]'
