# /etc/choria/ccm/undo.yaml of a router (files/etc/choria/ccm/undo.yaml for the image builder).

# If the undo of a trial cannot bring the network or a service back, the router reboots with its old files.
reboot_if_needed: true
