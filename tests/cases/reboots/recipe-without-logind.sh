# The user copies the cookbook's recipe for upgrades to DietPi, where a timed `shutdown` fails. BusyBox has no `shutdown` at all.
# Right: the recipe upgrades and reboots.
# Tier: slow
. "$LIB/recipes.sh"
. "$LIB/dated-sources.sh"
sources main; release main 2 '-1 hour'; old_lists; touch /run/reboot-required
rm -f /{usr/,}{s,}bin/{reboot,shutdown}; stand_in reboot
recipe cookbook 'Upgrade everything, and reboot if needed'
ends 8 ccm apply m.yaml
has_version 2; has_text /run/calls reboot
