# Purged folders have keys that .ccmignore keeps from travelling. The target has its own copies of these keys.
# Right: a run over ssh leaves them alone, also in a role, a scaffold and a trial. It purges the rest, even a key that the site lacks.
# Tier: slow
. "$LIB/ssh.sh"
target gate 2201; installed
mkdir -p site/conf/{deep,private} role/pages; printf '%s\n' '*.key' private/ >.ccmignore
touch site/conf/{app.conf,tls.key,deep/b.key,private/one} role/pages/{index,c.key}
manifest role/manifest.yaml <<<'- scaffold: [/srv/pages: {source: pages, purge: true}]'
manifest site/manifest.yaml <<'END'
- file: [/srv/conf: {ensure: directory, source: conf, recurse: true, purge: true}]
- apply: [../role/manifest.yaml: {}]
END
cp site/manifest.yaml site/gate.yaml
kept='conf/deep/b.key conf/private/two conf/tls.key pages/c.key'
for call in site site/gate.yaml 'site --confirm-within 10m'; do
    for file in $kept conf/old.key conf/deep/tls.key pages/old; do on gate install -D /dev/null /srv/$file; done
    applies --host gate $call
    found=$(on gate find /srv/conf /srv/pages -type f ! -name app.conf ! -name index | cut -c6- | sort | xargs)
    [ "$found" = "$kept" ] || fail "$call leaves: $found"
    stable --host gate --noop ${call%% *}
done
