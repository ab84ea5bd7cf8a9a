# A resource, a guard or a health check changes the machine. Only a later template uses facts.
# Right: the facts show the machine as it was before the run.
need hostname ip mount
printf '%s' '[[ Facts.host.info.hostname ]] [[ Facts.host.info.platformVersion ]] [[ lookup("facts.site", "none") ]] ' \
    '[[ json(lookup("facts.network.interfaces.#.addrs")) ]] [[ json(lookup("facts.partition.partitions.#.mountpoint")) ]]' >late.jet
late="- file: {name: $PWD/late, ensure: present, content: \"{{ template('late.jet') }}\"}"
manifest now.yaml <<<"$late"
manifest child.yaml <<<"$late"
# keeps RESOURCE [LATER]: the resource changes a fact, but not for the rest of its run.
keeps() {
    applies now.yaml; mv late before
    printf '%s\n' "$1" "${2:-$late}" | manifest
    applies
    cmp -s before late || fail "after $1: $(cat late), not $(cat before)"
    applies now.yaml
    ! cmp -s before late || fail "$1 changes no fact"
}
hostname old
mkdir -p /etc/choria/ccm disk
keeps '- exec: {name: hostname new}'
keeps '- exec: {name: hostname newer}' '- apply: {name: child.yaml}'
keeps '- file: {name: /etc/debian_version, ensure: present, content: "99.9"}'
keeps '- file: {name: /etc/choria/ccm/facts.yaml, ensure: present, content: "site: ulm"}'
keeps '- exec: {name: ip address add 127.0.0.9/32 dev lo}'
keeps "- mount: {name: $PWD/disk, device: tmpfs, fstype: tmpfs}"
keeps '- exec: {name: "false", unless: hostname guarded}'
keeps "- file: {name: $PWD/late.jet, ensure: present, health_checks: [{command: hostname checked}]}"
