# A site has written a key. Its next revision lets a command make that key where it is missing, and drops another file.
# Right: the machine keeps its key.
. "$LIB/retire.sh"
revision <<<'- file: [/srv/key: {content: first}, /srv/old: {content: x}]'; applies
revision <<<'- exec: [echo second >/srv/key: {provider: shell, creates: /srv/key}]'; applies
has_text /srv/key first; gone /srv/old
