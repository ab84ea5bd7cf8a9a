# The site gives a role some arguments, and --hiera adds others. By chance these contain the same words.
# Right: the lists are joined.
mkdir -p site/proxy
manifest site/proxy/manifest.yaml <<'END'
- file: [/srv/arguments: {ensure: present, content: "{{ join(Data.arguments, ' ') }}"}]
END
manifest site/manifest.yaml <<<'- apply: [proxy: {data: {arguments: [--listen, lan]}}]'
echo 'data: {arguments: [--listen, vpn, --trust, lan]}' >more.yaml
applies --hiera more.yaml site
[ "$(cat /srv/arguments)" = '--listen lan --listen vpn --trust lan' ] || fail "the role got: $(cat /srv/arguments)"

# The same holds in a map, in `defaults`, and with a computed item.
sed -i s/Data./Data.proxy./ site/proxy/manifest.yaml
manifest site/manifest.yaml <<<'- apply: [defaults: {data: {proxy: {arguments: [-p, "p{{ 1 }}"]}}}, proxy: {}]'
echo 'data: {proxy: {arguments: [-p, p2, -q, p1]}}' >more.yaml
applies --hiera more.yaml site
[ "$(cat /srv/arguments)" = '-p p1 -p p2 -q p1' ] || fail "the role got: $(cat /srv/arguments)"
