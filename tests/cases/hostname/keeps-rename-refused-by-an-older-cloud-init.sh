# The user renames a machine whose user data has a short `hostname`. Its cloud-init is too old to leave combined-cloud-config.json.
# Right: the run exits 4.
. "$LIB/cloud-init.sh"
cloud_machine 'hostname: vm' 'manage_etc_hosts: true'; rm /run/cloud-init/combined-cloud-config.json
manifest <<<'- hostname: [web1: {}]'
refuses 4 '[cloud-init]'
