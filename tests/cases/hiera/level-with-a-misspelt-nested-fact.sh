# A level misspells a nested fact, and is therefore skipped on every machine.
# Right: one warning names the fact that was meant, also with the default ''. A fact that is only missing is not taken for a slip.
# Tier: slow
. "$LIB/levels.sh"
echo '{"site": {"name": "lab", "country": "de", "lan": 1}, "disks": [{"model": "a"}],
    "host": {"info": {"hostname": "web", "os": "linux", "platformFamily": "debian"}}}' >facts.json
data='size: small'
level() {
    writes 'content: "{{ Data.size }} {{ Facts.site.lan }}"'
    printf '%s\n' "hierarchy: {order: [\"site:{{ $1 }}\"]}" 'overrides: {"site:lab": {size: large}}' >>m.yaml
}
# slip LEVEL EXPRESSION MEANT
slip() {
    level "$2"; is "$1" "did you mean $3?" --facts facts.json; wrote 'small 1'
    ends 0 ccm hiera parse --facts facts.json m.yaml
    [ "$(grep -cF "did you mean $3?" out.txt)" = 1 ] || fail "parse of $2: $(cat out.txt)"
}
slip check Facts.stie.name Facts.site
slip check "Facts['site']['nmae']" Facts.site.name
slip check 'Facts.disks[0].modle' Facts.disks.0.model
slip check Facts.os.family Facts.host.info.platformFamily
slip plain "Facts.stie.name ?? ''" Facts.site
slip plain "lookup('facts.site.contri', '')" facts.site.country
slip plain "lookup('facts.host.hostname', '')" facts.host.info.hostname
slip plain "lookup('facts.disks.0.modle', '')" facts.disks.0.model
slip plain "Facts.site.wan ?? ''" Facts.site.lan
for right in "Facts.site['wan'] ?? ''" "Facts.site.role ?? ''" "lookup('facts.site.room.name', '')" "Facts.gpu.model ?? ''"; do
    level "$right"; is silent '' --facts facts.json
done
