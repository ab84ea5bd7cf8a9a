# A shared file has `db_ro_user` for other machines. The role of this machine has its own `db_rw_user`.
# Right: the role takes its default.
. "$LIB/printed-data.sh"
mkdir role; prints '{{ Data.db_rw_user }}'; add_data '{db_rw_user: writer}'; mv m.yaml role/manifest.yaml
echo 'data: {db_ro_user: reader}' >all.yaml; manifest <<<'- apply: [role: {}]'; add_shared all.yaml
applies; has_text /etc/out writer
