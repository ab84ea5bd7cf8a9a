# A board with Debian 13 runs examples/first-boot before its clock is set. Only the security source is newer than its image.
# Right: the run fails, so that the unit tries again. Once the dates agree, the next run upgrades.
# Tier: slow
. "$LIB/first-boot.sh"
sources main security; release security 2 '+10 days'
# The sources are not signed. This wrapper reports one that is ahead of the clock as apt 3.0.4 reports a signed one.
mv /usr/bin/apt-get /opt/apt-get
install /dev/stdin /usr/bin/apt-get <<'END'
#!/bin/bash
[[ " $* " = *' update '* ]] || exec /opt/apt-get "$@"
/opt/apt-get "$@" >/run/apt.out 2>/run/apt.err; code=$?
for source in $(sed -n 's|.*Release file for \(.*\)/\./.* is not valid yet.*|\1|p' /run/apt.err); do
    sed -i -E "\|$source |s/^(Get|Hit)/Err/" /run/apt.out; code=0
    echo "W: Failed to fetch $source/./InRelease  Sub-process /usr/bin/sqv returned an error code (1), error message is: Verifying signature: Not live until 2099-01-01T00:00:00Z"
done >&2
cat /run/apt.out; grep -v 'not valid yet' /run/apt.err >&2; exit $code
END
refuses 4 'Not live until' /etc/ccm/site.yaml
has_version 1; has_text /etc/motd Blank
release security 2 '-1 hour'
applies /etc/ccm/site.yaml
has_version 2; has_text /etc/motd Ready.
