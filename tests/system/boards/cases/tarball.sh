# cloud-init gets the user data of examples/first-boot, with a tarball as its site. There is no server.
# Right: the machine reboots once and finishes, and cloud-init has no error.
# Systems: cloud
. "$CHECKOUT/tests/system/boards/lib.sh"
mv site/site.yaml site/manifest.yaml
sed -e 's/site\.yaml/site.tgz/' -e "/permissions:/,/motd/c\\    encoding: b64\n    content: $(tar -cz site | base64 -w0)" \
    "$EXAMPLES/first-boot/user-data" >user-data
enable_cloud_init user-data; switch_on
awaits "test -e $DONE"
is_finished 2
holds 'grep DataSourceNoCloud /run/cloud-init/result.json && grep -F "\"errors\": []" /run/cloud-init/result.json'
