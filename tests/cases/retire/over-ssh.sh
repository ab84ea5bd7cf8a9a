# One laptop sends revisions of a site to two machines with --host. The second machine misses one.
# Right: each machine has its own record, and ends with the last revision. The laptop stores none, and a dry run removes nothing.
# Tier: slow
. "$LIB/retire.sh"
. "$LIB/ssh.sh"
for machine in gate:2201 nas:2202; do
    mkdir -p "/var/disks/${machine%:*}"
    SETUP="mount --bind /var/disks/${machine%:*} /var/lib" target "${machine%:*}" "${machine#*:}"
done
has_files() { [ "$(on "$1" ls /srv | xargs)" = "$2" ] || fail "$1 has $(on "$1" ls /srv), not $2"; }
revision <<<"$(files first kept)"; applies --host gate m.yaml; applies --host nas m.yaml
revision <<<"$(files kept second)"; applies --host gate m.yaml; reports file#/srv/first retired
has_files gate 'kept second'; has_files nas 'first kept'
revision <<<"$(files kept third)"; applies --host nas --noop m.yaml; reports file#/srv/first retire; has_files nas 'first kept'
applies --host gate --confirm-within 10m m.yaml; applies --host nas m.yaml
for machine in gate nas; do has_files $machine 'kept third'; stable --host $machine m.yaml; done
gone /var/lib/ccm/sites
