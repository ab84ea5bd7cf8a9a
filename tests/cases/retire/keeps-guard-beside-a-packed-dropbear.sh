# The program `dropbear` names no type of key, since it is packed or a wrapper. An administrator is replaced, and then deleted by mistake.
# Right: the first change succeeds. The second fails, although ccm can confirm no key.
. "$LIB/dropbear.sh"
need dropbear; program=$(command -v dropbear); mkdir -p /opt/ssh; mv "$program" /opt/ssh/
install /dev/stdin "$program" <<<$'#!/bin/sh\nexec /opt/ssh/dropbear "$@"'
small_server; only_ann
revision <<<"- user: [bob: {groups: [sudo], authorized_keys: [$bob]}]"; applies
lets_in bob; keeps_out ann
revision <<<'- file: [/srv/mark: {content: x}]'; refuses 4 'last way in'
lets_in bob
