# A guard has [[ ]], and /bin/sh is dash. So the guard fails although the folder exists.
# Right: the guarded command does not run, and its resource fails. The other resources run.
. "$LIB/first-change.sh"
need dash; ln -sf "$(command -v dash)" /bin/sh; database
site <<<'- exec: [reset: {command: "rm -rf /srv/db; mkdir /srv/db", provider: shell, unless: "[[ -d /srv/db ]]"}]'
refuses 4 /bin/sh; has_text /srv/db/table rows; has_text /srv/first x
