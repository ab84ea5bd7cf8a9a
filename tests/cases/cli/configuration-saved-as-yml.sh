# The files of the configuration directory are saved as .yml.
# Right: ccm warns of each, until it has the right name.
. "$LIB/repository.sh"
mkdir -p /etc/choria/ccm; touch /etc/choria/ccm/{policy,facts,undo,agent}.yml
manifest <<<'- file: [/srv/a: {ensure: present}]'
applies; for name in policy facts undo; do says "$name.yml is ignored"; done
ends 1 ccm agent --check; says 'agent.yml is ignored'
for file in /etc/choria/ccm/*; do mv "$file" "${file%yml}yaml"; done
applies; hides ignored
