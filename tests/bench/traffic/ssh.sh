# The traffic of --host, with and without the upload of ccm.
. "$LIB/ssh.sh"
. "$DATA/lib.sh"
target pi 2201; manifest <<<'- file: [/srv/a: {ensure: present, content: one}]'
metered applies --host pi m.yaml; echo "--host, the first run: $used bytes"
row '--host every hour' 1 stable --host pi m.yaml; echo "--host, a later run: $used bytes"
