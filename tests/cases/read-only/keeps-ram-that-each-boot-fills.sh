# A board with an overlay in RAM applies its site from a boot script. Over ssh, the user allows a change that is meant to be lost.
# Right: both runs succeed.
. "$LIB/local-sshd.sh"
. "$LIB/ram.sh"
server; in_ram /etc
manifest <<<'- file: [/etc/motd: {content: boot}]'; applies; has_text /etc/motd boot
manifest <<<'- file: [/etc/motd: {content: test}]'; echo '  allow_warnings: [changes-in-ram]' >>m.yaml
applies --host box m.yaml; has_text /etc/motd test
