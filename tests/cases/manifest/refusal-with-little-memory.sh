# On a machine with 64 MB, a slip gives `each` far too many entries, or ccm is given a large file.
# Right: ccm names the limit and exits as it does with plenty of memory.
# Tier: slow
each() { echo "- file: {each: $1, name: '/srv/$2{{ Key }}', ensure: absent}"; }
long="'{{ 1..900000 }}'" half="'{{ 1..90000 }}'"
each "$long" | manifest range.yaml
each "[$half, $long, $long, $long]" | manifest spliced.yaml
{ each "$half" a; each "$half" b; } | manifest two.yaml
{ echo "data: {all: $long}"; manifest /dev/stdout < <(each "'{{ Data.all }}'") | cat; } >data.yaml
echo '- apply: {name: range.yaml}' | manifest parent.yaml
each '[1]' | manifest
yes '# a line' | head -c 40M >large.yaml
head -c 31M large.yaml >comments.yaml
ulimit -v 65536

many='at most 100000 resources'
for file in range spliced data; do refuses 1 "$many" --noop $file.yaml; done
refuses 1 "$many" --noop two.yaml
grep -q /srv/b out.txt || fail "not the second resource: $(cat out.txt)"
refuses 4 "$many" --noop parent.yaml
ends 1 ccm check two.yaml
grep -q "$many" out.txt || fail "check: $(head -1 out.txt)"

for limit in 'large.yaml:larger than 32 MiB' 'comments.yaml:more than 200000 comments'; do
    file=${limit%:*} text=${limit#*:}
    refuses 1 "$text" --noop "$file"
    refuses 1 "$text" --noop - < <(cat "$file")
    refuses 1 "$text" --noop --hiera "$file" m.yaml
    refuses 1 "$text" --noop --facts "$file" m.yaml
    ends 0 ccm ensure api piped --noop < <(cat "$file")
    grep -q "$text" out.txt || fail "request: $(head -3 out.txt)"
done

# Here the memory ends before the limit is reached.
ulimit -v 32768
refuses 1 'larger than 32 MiB' --noop - < <(cat large.yaml)
