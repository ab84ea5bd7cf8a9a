# An update of the system gives the device a root without the site's changes, and without ccm's state.
# Right: the boot applies the stored bundle, and an old stick is refused. A mark of another bundle does not count.
. "$LIB/stick.sh"
bundle 2; is_applied OK 2
rm -r /etc/site /etc/ccm-stick.done /var/lib/ccm
bundle 1; is_refused 'version 1 is not newer than version 2'
boot 'applying idle'; has_text /etc/site 2
boot ''

# The stored bundle is damaged, and its stick comes back.
bundle 2; sed -i 's/echo 2/echo 6/' $STORE/site.ccm; rm /etc/ccm-stick.done
calls 1 'applying idle'
is_applied OK 2

# The data partition and ccm's state are lost, and the numbers start again.
rm -r $STORE /var/lib/ccm
bundle 2 '- file: [/etc/other: {content: new}]'; is_applied OK 2; has_text /etc/other new
has_runs '2 2 2 2'
