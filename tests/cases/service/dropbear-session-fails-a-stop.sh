# The last step of a setup over ssh switches Dropbear off. The user's session goes on.
# Right: the run succeeds.
. "$LIB/init-scripts.sh"
scripts_only; dropbear_script /etc/init.d/S50dropbear; connected
manifest <<<'- service: [dropbear: {ensure: stopped, enable: false}]'
applies; ! has_server || fail "Dropbear listens"; stable
