# A machine's manifest and its role run commands. --manifest chooses it from a tarball.
# Right: the commands start where they do with --host, and no path leads out of the tarball.
mkdir -p repo/{nas,role}
printf '#!/bin/sh\nbasename "$(pwd)" >>/srv/places\n' >/srv/where; chmod +x /srv/where; cp /srv/where repo/role/
manifest repo/role/manifest.yaml <<<'- exec: [/srv/where role: {}, ./where: {}]'
manifest repo/nas/manifest.yaml <<<$'- exec: [/srv/where: {}]\n- apply: [../role: {}]'
manifest repo/gate.yaml <<<$'- exec: [/srv/where: {}]\n- apply: [role: {}]'
manifest repo/out.yaml <<<'- file: [/srv/out: {ensure: present, source: ../../x}]'
tar czf repo.tgz repo
works repo.tgz --manifest nas
works repo.tgz --manifest gate.yaml
has_text <(xargs </srv/places) 'nas / role / / role'
refuses 4 'outside the files' repo.tgz --manifest out.yaml
