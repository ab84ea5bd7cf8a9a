# The user follows the README of examples/mesh, and then applies the unchanged roster on the laptop.
# Right: the commands print what the README shows, and the resolver and ssh know the gateway.
. "$LIB/transcript.sh"
need ssh ssh-keygen useradd
cp -r /checkout/examples/mesh/. .
block console <README.md >written.txt
shows written.txt 0
ends 0 ccm mesh check
ends 0 ccm mesh compose gw

hostname laptop; id ann >/dev/null 2>&1 || quietly useradd -m ann
ends 0 ccm mesh apply
getent hosts gw.mesh.example | grep -q '^192.0.2.1 ' || fail "gw is not in /etc/hosts"
ends 0 ssh -G gw; grep -qx 'hostname 192.0.2.1' out.txt || fail "ssh does not know gw"
ends 0 ssh-keygen -lF gw.mesh.example -f /etc/ssh/ssh_known_hosts
ends 0 ssh-keygen -lf ~ann/.ssh/authorized_keys
ends 0 ccm mesh apply --detailed-exitcodes
