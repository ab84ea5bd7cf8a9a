# A guard names a key that does not exist, and no key is similar. The guarded command deletes a folder.
# Right: that command fails without running, and the other resources run. With a default, it runs.
. "$LIB/first-change.sh"
database
site 'data: {keep_database: true}' <<<'- exec: [reset: {command: rm -r /srv/db, control: {unless: Data.keep_db}}]'
refuses 4 Data.keep_db; has_text /srv/db/table rows; has_text /srv/first x
sed -i 's/unless: Data.keep_db/unless: "Data.keep_db ?? false"/' m.yaml; applies; [ ! -e /srv/db ] || fail "the command has not run"
