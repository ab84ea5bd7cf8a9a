# The user renames a machine whose meta data has no name, and whose user data has a short `hostname`. The real cloud-init sets that name again.
# Right: the run exits 4.
. "$LIB/cloud-init.sh"
cloud_machine 'hostname: vm' 'manage_etc_hosts: true'
manifest <<<'- hostname: [web1: {}]'
refuses 4 '[cloud-init]'
