# A removal is guarded by a key of data, and the guard misspells that key.
# Right: the run stops before its first change. After the correction, the folder stays.
. "$LIB/first-change.sh"
database
site 'data: {keep_db: true}' <<<'- file: [/srv/db: {ensure: absent, force: true, control: {unless: Data.keep_dbb}}]'
stops keep_dbb; has_text /srv/db/table rows
sed -i s/keep_dbb/keep_db/ m.yaml; applies; has_text /srv/db/table rows
