# A script of a scaffold changes, and `post` has a chmod.
# Right: the script stays executable, unless the command gives it a whole mode.
mkdir templates /srv/app; echo '#!/bin/sh' >templates/run.sh
for pair in go-w:755 644:644; do
    echo old >/srv/app/run.sh; chmod 755 /srv/app/run.sh
    manifest <<<"- scaffold: [/srv/app: {source: templates, engine: go, post: ['*': 'chmod ${pair%:*} {}']}]"
    applies; has_modes "${pair#*:}" /srv/app/run.sh; stable
done
