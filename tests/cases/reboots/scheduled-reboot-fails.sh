# The user wants a reboot at night, and `shutdown` fails.
# Right: the run fails. It does not reboot at once instead.
. "$LIB/counted.sh"
program reboot; program shutdown 'echo "Failed to connect to bus" >&2; exit 1'
rm -f /{usr/,}{s,}bin/{reboot,shutdown}; cp /opt/{reboot,shutdown} /sbin/
touch /run/reboot-required
manifest <<<'- exec: ["shutdown -r 03:00": {reboots: true, control: {if: rebootRequired()}}]'
refuses 4 'could not reboot'
calls shutdown 1; calls reboot 0
