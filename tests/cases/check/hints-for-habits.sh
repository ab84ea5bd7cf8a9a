# The user writes what another tool would take, or forgets a value or a script.
# Right: the message leads to ccm's spelling.
. "$LIB/slips.sh"
hints() { manifest <<<"- $2"; echo "data: {x: \"${3-}\"}" >>m.yaml; ends 1 ccm check m.yaml; has "$1"; }
hints 'write extract_parent' 'archive: [/srv/a.tgz: {ensure: present, url: a.tgz, dest: /srv}]'
hints 'the properties are' 'cron: [job: {colour: 5}]'
hints 'if it is a name' 'package: {nginx: present}'
hints 'in `values`' 'file: [/srv/a: {ensure: present, into: ini, content: {a: b}}]'
hints 'upper()' 'file: [/srv/a: {ensure: present, content: "{{ Data.x | upper }}"}]'
echo '[[ Data.x is defined ]]' >a.jet
hints 'isset(' 'file: [/srv/a: {ensure: present, content: "{{ jet(`a.jet`) }}"}]'
hints 'data cannot use kvGet' 'file: [/srv/a: {ensure: present}]' "{{ kvGet('a', 'b') }}"
hints '{{ Data.x }} is empty' 'file: ["/srv/app/{{ Data.x }}": {ensure: absent}]'
hints './done.sh is not beside' 'exec: [/bin/true: {unless: ./done.sh}]'
install /bin/true done.sh; silent
echo 'data: {a: "{{ Facts.site }}"}' >vars.yaml
ends 0 ccm hiera parse --fact site=north vars.yaml; has north
