# Somebody breaks the facts.yaml whose `site` chooses the values.
# Right: no default takes the place of a fact. A manifest that needs none of its facts runs, and can repair the file.
mkdir -p /etc/choria/ccm; echo 'site: berlin' >/etc/choria/ccm/facts.yaml
manifest <<<'- file: {name: /srv/database, ensure: present, content: "{{ Data.database }}"}'
cat >>m.yaml <<'END'
data: {database: test}
hierarchy: {order: ["site:{{ lookup('facts.site', 'none') }}"]}
overrides: {"site:berlin": {database: production}}
END
applies
printf 'groups:\n\t- web\n' >>/etc/choria/ccm/facts.yaml
refuses 1 'the fact site is unknown while /etc/choria/ccm/facts.yaml'
stable --fact site=berlin m.yaml
for read in "Facts.site ?? 'x'" "Facts['site'] ?? 'x'" 'Facts.site?.x ?? 1' "jet('[[ isset(Facts.site) ]]')" "'site' in Facts" "get(Facts, 'site') ?? 1"; do
    manifest other.yaml <<<"- file: [/srv/database: {ensure: present, content: \"{{ $read }}\"}]"
    refuses 4 'is unknown while' other.yaml
done
grep -qx production /srv/database || fail "the machine has got a default"
manifest repair.yaml <<<'- file: [/etc/choria/ccm/facts.yaml: {ensure: present, content: "site: berlin # {{ Facts.host.info.os }}"}]'
applies repair.yaml; stable
