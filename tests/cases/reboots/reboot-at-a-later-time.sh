# A command plans a reboot for later. The case makes only dry runs.
# Right: each is accepted, as `shutdown -r +5` is.
. "$LIB/rehearsed-commands.sh"
accepts "systemd-run --on-active=5m sh -c 'sync; reboot'" 'systemctl --when=03:00 reboot' '(sleep 300; reboot) &'
