# A command only asks for the right to reboot, only warns, or defines a function. The case makes only dry runs.
# Right: each is accepted.
. "$LIB/rehearsed-commands.sh"
accepts 'sudo -l reboot' 'shutdown -rk now' $'rescue() {\n  sync\n  reboot\n}\necho ready'
