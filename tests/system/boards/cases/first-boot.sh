# A board boots with the unit of examples/first-boot, or with the line that the manual has for other systems.
# Right: it reboots once and finishes.
# Systems: busybox debian
. "$CHECKOUT/tests/system/boards/lib.sh"
install_site; enable_first_boot; switch_on
awaits "test -e $DONE"
is_finished 2
holds ccm apply --detailed-exitcodes /etc/ccm/site.yaml
