# Levels read a fact that the machine lacks, in several ways.
# Right: the next level or the default is chosen. A misspelt built-in fact, a broken file of facts and a missing fact in data are errors.
. "$LIB/hierarchy.sh"
for level in 'Facts.site' 'Facts.site?.name' "lookup('facts.site.name')"; do levels "site:{{ $level }}"; applies; has_text chosen common; done
levels "site:{{ Facts.site?.name ?? 'none' }}"; applies; has_text chosen none
levels 'site:{{ Facts.host.info.hostnmae }}'; refuses 1 hostnmae
echo 'data: {name: "{{ Facts.site.name }}"}' >data.yaml; ends 1 ccm hiera parse data.yaml
mkdir -p /etc/choria/ccm && echo 'site: {name: lab' >/etc/choria/ccm/facts.yaml
levels 'site:{{ Facts.site.name }}'; refuses 1 'the fact site is unknown'
