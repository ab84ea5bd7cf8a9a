# A program in the checkout belongs to an ordinary user, and has setuid and setgid.
# Right: no road makes it a setuid program of root. A local run does not either.
. "$LIB/overlay.sh"
install -m 6755 -o nobody -g nogroup /dev/null site/overlay/tool
for road in folder tarball bundle ssh; do arrives $road; has_modes 755 /out/tool; rm -r /out; done
