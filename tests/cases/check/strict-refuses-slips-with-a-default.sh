# Real slips lie close to optional names and to the syntax of other programs.
# Right: `strict` refuses each.
# slip TEXT CONTENT [TOP-LEVEL LINE [ARGUMENTS]]
slip() {
    manifest <<<"- file: [/srv/out: {ensure: present, content: \"$2\"}]"
    printf '%s\n' '  strict: true' "${3:-}" >>m.yaml
    refuses 1 "$1" m.yaml "${@:4}"
}
slip hots "{{ lookup('facts.hots.info.hostname', 'a') }}"
slip hostnme "{{ Facts.host.info.hostnme ?? 'a' }}"
slip stge "{{ Facts.stge ?? 'test' }}" '' --fact stage=prod
TOKEN=a slip TOKN '{{ Environ.TOKN }}'
STAGE=a slip STAEG "{{ Environ.STAEG ?? 'test' }}"
slip srver '{{ Data.srver ?? [] }}' 'data: {server: a}'
slip sevrer '{{ Data.server }}{{ Data.sevrer ?? 1 }}' 'data: {server: a}'
slip serrver '{{ Data.server }}{{ Data.serrver ?? 1 }}' 'data: {server: a}'
slip wokers "{{ lookup('data.wokers.' + Facts.host.info.hostname, 2) }}" 'data: {workers: {a: 8}}'
echo '[[ if Data.root ]]PermitRootLogin yes[[ end ]]' >a.jet; slip strings "{{ jet('a.jet') }}" 'data: {root: no}'
echo '[[ range _, disk := Data.all ]][ disk ]][[ end ]]' >a.jet; slip 'plain text' "{{ jet('a.jet') }}" 'data: {all: [a]}'
echo '[ Data.all[0] ]]' >a.jet; slip 'plain text' "{{ jet('a.jet') }}" 'data: {all: [a]}'
