# A command reboots another machine, a container or a modem. The case makes only dry runs.
# Right: each is accepted.
. "$LIB/rehearsed-commands.sh"
accepts 'systemctl --host=nas reboot' 'systemctl --machine=web reboot' /opt/modem/reboot "lxc exec web -- sh -c 'sync; reboot'"
