# A manifest in a tarball, a bundle or the agent's cache names files outside of it. Another user has put such files into /tmp.
# Right: they are not used, and ccm says why. A `..` that stays inside works, and so does any path of a local manifest.
# Tier: slow
need python3
leads='is outside the files that came with the manifest'
mkdir -p site/web www /tmp/role /tmp/templates
manifest /tmp/role/manifest.yaml <<<'- file: [/srv/a: {ensure: present, content: planted}]'
echo planted | tee /tmp/x /tmp/x.templ /tmp/templates/a >/dev/null
echo '- file: [/srv/a: {ensure: present, content: planted}]' >/tmp/list.jet
echo 'command: {"touch /srv/a": {exit-status: 0}}' >/tmp/goss.yaml
echo 'gossfile: {../../goss.yaml: {}}' >site/web/goss.yaml
printf '#!/bin/sh\ntouch /srv/a\n' >/tmp/x.sh; chmod 755 /tmp/x.sh
tar czf /tmp/x.tgz -C /tmp/templates a
pack() { manifest site/manifest.yaml <<<"- $1"; tar czf www/site.tgz -C site .; }
unused() { [ ! -e /srv/a ] || fail "a file of /tmp was used for: $(tail -1 site/manifest.yaml)"; }

far=../../../../../../../../../../../../tmp
for up in .. web/../.. $far; do
    for resource in "apply: [$up/role: {}]" \
        "file: [/srv/a: {ensure: present, source: $up/x}]" \
        "file: [/srv/a: {ensure: directory, recurse: true, source: $up/templates}]" \
        "file: [/srv/a: {ensure: present, content: \"{{ file('$up/x') }}\"}]" \
        "file: [/srv/a: {ensure: present, content: \"{{ template('$up/x.templ') }}\"}]" \
        "file: [/srv/a: {ensure: present, content: \"{{ jet('$up/list.jet') }}\"}]" \
        "scaffold: [/srv/a: {ensure: present, source: $up/templates}]" \
        "archive: [/srv/x.tgz: {ensure: present, url: $up/x.tgz, extract_parent: /srv/a}]" \
        "exec: [./x.sh: {cwd: $up}]" "exec: [$up/x.sh: {}]" "exec: [v=1/../$up/x.sh: {}]" "exec: [$up/v=1/x.sh: {provider: shell}]" \
        "exec: [$up/\$D/x.sh: {provider: shell}]" \
        "exec: [x: {command: '\"a b/../$up/x.sh\"'}]" "exec: [x: {command: ' a;b/../$up/x.sh'}]" \
        "exec: [x: {command: '\"a&b=1\"/../$up/x.sh;true', provider: shell}]" \
        "exec: [/bin/true: {health_checks: [goss_rules: {gossfile: {$up/goss.yaml: {}}}]}]"; do
        pack "$resource"; refuses 4 "$leads" www/site.tgz; unused
    done
    pack "exec: [touch /srv/a: {control: {if: \"fileExists('$up/x')\"}}]"; applies www/site.tgz; unused
    echo "ccm: {resources_jet_file: $up/list.jet}" >site/manifest.yaml; tar czf www/site.tgz -C site .
    refuses 1 "$leads" www/site.tgz; unused
done
pack 'exec: [/bin/true: {health_checks: [goss_rules: {gossfile: {web/goss.yaml: {}}}]}]'; refuses 4 "$leads" www/site.tgz; unused
pack 'package: [x: {ensure: present, source: ../x.deb}]'; ends 1 ccm check www/site.tgz; grep -q "$leads" out.txt || fail "check: $(head -1 out.txt)"
# ccm cannot see the paths that a command opens.
for up in .. ../..; do pack "exec: [sh $up/x.sh: {}]"; refuses 4 'x.sh' www/site.tgz; unused; done
for line in 'PREFIX=../../opt true' 'web/x||A=../../../../b'; do pack "exec: [x: {provider: shell, command: '$line'}]"; applies www/site.tgz; done
ln -s /tmp/x site/link; pack 'file: [/srv/a: {ensure: present, source: link}]'; rm site/link
refuses 4 'leads out of the site' www/site.tgz; unused

# A child manifest, in each wrapping.
manifest site/web/manifest.yaml <<<"- file: [/srv/own: {ensure: present, source: ../own}, /srv/a: {ensure: present, source: $far/x}]"
echo own >site/own; pack 'apply: [web: {}]'
inside_only() { unused; [ "$(cat /srv/own)" = own ] || fail "the file inside was not used: $1"; rm /srv/own; }
ends 1 ccm check www/site.tgz; grep -q "$leads" out.txt || fail "check: $(head -1 out.txt)"
refuses 4 "$leads" --noop www/site.tgz
refuses 4 "$leads" www/site.tgz; inside_only tarball
# `bundle create` would pack a file that a literal path names.
sed -i "s,source: $far/x,source: \"{{ '$far/x' }}\"," site/web/manifest.yaml
ends 0 ccm bundle keygen -s key -p pub; ends 0 ccm bundle create site -o site.ccm --key key
refuses 4 "$leads" site.ccm --key pub; inside_only bundle
python3 -m http.server -b 127.0.0.1 -d www 8000 >/dev/null 2>&1 &
manifest www/alone.yaml <<<"- apply: [$far/role: {}]"
within 20 bash -c ": </dev/tcp/127.0.0.1/8000" 2>/dev/null || fail "set-up: the server does not start"
refuses 4 "$leads" http://127.0.0.1:8000/alone.yaml; unused
echo 'manifests: [http://127.0.0.1:8000/site.tgz]' >agent.yaml
ccm agent --config agent.yaml >agent.log 2>&1 & agent=$!
within 20 grep -q "$leads" agent.log || fail "the agent says: $(tail -1 agent.log)"
kill $agent; wait $agent; inside_only agent
applies site
[ "$(cat /srv/a)" = planted ] || fail "a local manifest cannot leave its folder"
