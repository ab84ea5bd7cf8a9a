# A tarball has a script, and /tmp is mounted with noexec.
# Right: the error says so, and its advice works.
mkdir site
printf '#!/bin/sh\necho done >/srv/setup\n' >site/setup.sh; chmod +x site/setup.sh
manifest site/manifest.yaml <<<'- exec: [./setup.sh: {}]'
tar czf site.tgz site
quietly mount -t tmpfs -o noexec none /tmp
refuses 4 'mounted with noexec' site.tgz
TMPDIR=/srv applies site.tgz
has_text /srv/setup 'done'
