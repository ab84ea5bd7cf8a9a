# One manifest serves machines with and without the facts site.name and disks.
# Right: however the level spells the path, it is skipped where the fact is missing, with the warning for any missing fact.
# A default ends the warning. Shared data, `hiera parse` and `ccm check` agree.
# Tier: slow
. "$LIB/hierarchy.sh"
echo '{"site": {"name": "lab"}, "disks": [{"name": "a"}, {"name": "lab"}]}' >all.json
echo '{"site": {"rack": 1}, "disks": [{"name": "a"}]}' >some.json
echo '{"site": null, "disks": []}' >null.json
warnings() { [ "$(grep -c 'level=WARN\|warning' out.txt)" = "$1" ] || fail "$path: not $1 warnings: $(head -n 3 out.txt)"; }
for path in Facts.site.name "Facts['site']['name']" 'Facts["site"].name' 'Facts.disks[1].name' "lookup('facts.site.name')"; do
    levels "site:{{ $path }}"
    works m.yaml --facts all.json; has_text chosen lab; warnings 0
    ends 0 ccm check m.yaml
    ends 0 ccm check --facts all.json --facts some.json m.yaml
    for facts in '' --facts=some.json --facts=null.json; do
        applies m.yaml ${facts:+"$facts"}; has_text chosen common; warnings 1
        grep -q 'fact [Ff]acts[.a-z1]* does not exist' out.txt && ! grep -q 'did you mean' out.txt || fail "$path $facts: $(head -n 1 out.txt)"
        ends 0 ccm hiera parse m.yaml --query chosen ${facts:+"$facts"}; grep -q common out.txt || fail "parse: $(cat out.txt)"
    done
    [[ $path != lookup* ]] || continue
    for default in none:none :common; do
        levels "site:{{ $path ?? '${default%:*}' }}"; sed -i 's/^ccm:$/&\n  strict: true/' m.yaml
        for facts in '' --facts=some.json --facts=null.json; do
            works m.yaml ${facts:+"$facts"}; has_text chosen "${default#*:}"; warnings 0
        done
    done
done

levels 'site:{{ Facts.site.room.name }}'; sed '/^ccm:/,$d' m.yaml >shared.yaml
sed -n '/^ccm:/,$p' m.yaml | sed 's/^ccm:$/&\n  shared_data: [shared.yaml]/' >site.yaml
works site.yaml; has_text chosen common
applies site.yaml --fact site.room.name=lab; has_text chosen lab

# Only a missing key or item of a fact is skipped.
levels 'site:{{ Facts.site.name }}'; refuses 1 'resolving hierarchy level' m.yaml --fact site=lab
levels 'site:{{ Data.site.name }}'; refuses 1 'from nil'
levels 'site:{{ Facts.network.interfaces[0].nmae }}'; refuses 1 nmae

# A broken file may have the missing item or key.
mkdir -p /etc/choria/ccm; echo 'site: {' >/etc/choria/ccm/facts.yaml
for path in 'Facts.disks[1]' "Facts['site']['room']['name']"; do
    levels "site:{{ $path ?? 'none' }}"; refuses 1 "the fact $path is unknown" m.yaml --facts some.json
done
