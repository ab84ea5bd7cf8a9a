# A refused stick is still in when a second stick succeeds. Later another stick gets the name of the refused one.
# Right: the last signal is OK only after the refused stick is pulled.
. "$LIB/stick.sh"
touch /dev/sda /dev/sdb
mkdir /srv/sticks/sdb; echo PK >/srv/sticks/sdb/site.ccm.zip
calls 0 'reading writing REFUSED' /dev/sdb
bundle 1; plug 'reading applying reading writing REFUSED'; has_result 'OK: version 1 '
mv /dev/sdb /dev/pulled; plug 'reading writing OK'
touch /dev/sdb; plug 'reading writing OK'
