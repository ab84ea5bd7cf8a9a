# A board runs examples/first-boot with the right time. One of its two sources does not answer.
# Right: it is upgraded from the other.
# Tier: slow
. "$LIB/first-boot.sh"
sources main
# After a refused connection, apt gives up on all ports of that host.
echo 'deb [trusted=yes] http://127.0.0.2:8081/gone ./' >>/etc/apt/sources.list
release main 2 '-1 hour'
applies /etc/ccm/site.yaml
has_version 2; has_text /etc/motd Ready.
