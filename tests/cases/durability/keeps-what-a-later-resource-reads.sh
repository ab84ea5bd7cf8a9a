# Among 40 new files, one copies an earlier one, and a command rewrites the source of another.
# Right: each gets what its source has at its turn.
. "$LIB/ext4.sh"
card; echo old >/srv/first; echo old >/srv/second
{
    files 20 new
    echo '- file: [/srv/first: {content: new}, /srv/copy1: {source: /srv/first}]'
    echo "- exec: [rewrite: {provider: shell, command: 'echo new >/srv/second'}]"
    echo '- file: [/srv/copy2: {source: /srv/second}]'
    files 20 new /srv/later
} | manifest
applies; has_text /srv/copy1 new; has_text /srv/copy2 new
