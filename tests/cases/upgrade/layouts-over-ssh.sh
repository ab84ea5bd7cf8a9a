# The last release sends each layout that it knows, and a refresh fails. This release then sends the same.
# Right: the refresh is done, commands run in the same directory, and the history has the same names.
# Tier: system
released=${released:-ccm-released}
. "$LIB/ssh.sh"
need $released jq
target gate 2201
mkdir -p site/role ~/build site/build; strip -o /opt/old "$(command -v $released)"
manifest site/role/manifest.yaml <<'END'
- file: [/srv/a: {ensure: present, content: a}]
- exec:
    - defaults: {provider: shell, undo: "true"}
    - "pwd >/srv/where": {}
    - "test -e /srv/works && touch /srv/refreshed": {refreshonly: true, subscribe: ["file#/srv/a"]}
END
manifest site/manifest.yaml <<<'- apply: [role: {}]'
{ cat site/role/manifest.yaml; echo '        - "pwd >>/srv/where": {cwd: build}'; } >site/alone.yaml
tar czf site.tgz -C site .
seen() { ccm history --json | jq -r '.. | .manifest? // empty' | sort -u; on gate sed -E 's|.*/_(/.ccm-sent)?/|/|' /srv/where; }
for layout in site ./site/ site/role/../manifest.yaml /case/site/alone.yaml site.tgz -; do
    on gate rm -rf /srv/{a,works,refreshed} /var/lib/ccm
    ln -sf /opt/old /opt/box/ccm; ends 4 $released apply --undoable --host gate $layout <site/alone.yaml
    before=$(seen); [[ $before == ssh:* ]] || fail "setup: $before"
    on gate touch /srv/works
    ln -sf "$build" /opt/box/ccm; applies --undoable --host gate $layout <site/alone.yaml
    [ "$(seen)" = "$before" ] || fail "$layout: $(seen), not $before"
    on gate test -e /srv/refreshed || fail "$layout: the refresh is lost"
done
