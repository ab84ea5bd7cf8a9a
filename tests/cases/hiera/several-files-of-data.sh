# The data of a site is in a public file, and its secrets are in a private file and a pipe.
# Right: later sources win, lists are joined, and only the private values are hidden.
echo 'data: {word: first, list: [a], shown: tulip-garden}' >public.yaml
(umask 077; echo 'data: {word: second, list: [b], key: velvet-otter}' >private.yaml)
manifest <<<'- file: [/srv/out: {ensure: present, content: "{{ Data.word }} {{ string(Data.list) }} {{ Data.shown }} {{ Data.key }}"}]'
has() { [ "$(cat /srv/out)" = "$1" ] || fail "not '$1': $(cat /srv/out)"; }

applies --diff --hiera public.yaml --hiera private.yaml m.yaml; has 'second [a b] tulip-garden velvet-otter'
grep -q tulip-garden out.txt && ! grep -q velvet-otter out.txt || fail "the diff: $(cat out.txt)"
CCM_HIERA_DATA=missing.yaml applies --diff --hiera - --hiera public.yaml m.yaml <private.yaml; has 'first [b a] tulip-garden velvet-otter'
grep -q tulip-garden out.txt && ! grep -q velvet-otter out.txt || fail "the diff with a pipe: $(cat out.txt)"
ends 0 ccm check --hiera public.yaml --hiera private.yaml m.yaml
ends 1 ccm check --hiera public.yaml m.yaml
ends 0 ccm ensure file /srv/out --content '{{ string(Data.list) }}' --hiera public.yaml --hiera private.yaml; has '[a b]'

refuses 1 'only once' --hiera - --hiera - m.yaml
refuses 1 'only once' --hiera - -
printf 'data:\n  # @validate value != "second"\n  word: first\n' >rule.yaml
refuses 1 'rule.yaml:2:3' --hiera rule.yaml --hiera private.yaml m.yaml
printf 'data:\n  a: "{{ 1 + }}"\n' >wrong.yaml
refuses 1 'wrong.yaml:2:' --hiera public.yaml --hiera wrong.yaml m.yaml
install -D -m 644 <(echo 'unsigned_data: refuse') /etc/choria/ccm/policy.yaml
refuses 1 'unsigned_data: refuse' --hiera public.yaml --hiera http://127.0.0.1:9/data.yaml m.yaml
