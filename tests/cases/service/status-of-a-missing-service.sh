# The user misspells a name for `ccm status service`.
# Right: the answer differs from that for a stopped service.
install /dev/stdin /etc/init.d/shed <<<$'#!/bin/sh\ncase $1 in status) exit 3 ;; esac'
# Newer versions of systemd make no unit from a script.
[ -e /lib/systemd/system-generators/systemd-sysv-generator ] || printf '[Service]\nExecStart=/bin/true\n' >/etc/systemd/system/shed.service
ends 0 ccm status service shde; quietly grep -x 'missing: true' out.txt
ends 0 ccm status service shed; exits 1 grep missing out.txt || fail "a stopped service is called missing"
