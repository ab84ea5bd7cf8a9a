# A reboot is only a part of its command. The case makes only a dry run.
# Right: a warning names both values of `reboots`.
. "$LIB/rehearsed-commands.sh"
accepts 'sync; reboot'; has unmarked-reboot; has 'reboots: true'; has 'reboots: false'
