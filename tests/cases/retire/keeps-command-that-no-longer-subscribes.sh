# A command has rebuilt a database from a seed. The next revision drops the seed, and lets the command run only where the database is missing.
# Right: the command does not run, although a refresh would ignore `creates`.
. "$LIB/retire.sh"
revision <<'END'; applies
- file: [/srv/seed: {content: "empty\n"}]
- exec: [make-database: {provider: shell, command: echo empty >/srv/database, refreshonly: true, subscribe: ["file#/srv/seed"]}]
END
echo orders >/srv/database
revision <<<'- exec: [make-database: {provider: shell, command: echo empty >/srv/database, creates: /srv/database}]'
applies; gone /srv/seed; has_text /srv/database orders; stable
