# The user configures a board over ssh, or on its console. Its overlay is in RAM, so the next boot loses the change.
# Right: the run exits 4, says why, and keeps the change. A boot script only warns.
. "$LIB/local-sshd.sh"
. "$LIB/ram.sh"
server; in_ram /etc
motd() { manifest <<<"- file: [/etc/motd: {content: $1}]"; }
motd remote; refuses 4 'in RAM' --host box --undo-on-failure m.yaml; has_text /etc/motd remote
motd login; ends 4 ssh box "$(command -v ccm) apply $PWD/m.yaml"; has '[changes-in-ram]'
motd console; ends 4 bash -c "exec -a -sh sh -c 'ccm apply m.yaml; exit \$?'"; has '[changes-in-ram]'
motd boot; applies; warned '[changes-in-ram]'
