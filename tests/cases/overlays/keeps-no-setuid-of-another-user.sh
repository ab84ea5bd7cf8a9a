# A program in the checkout belongs to an ordinary user, and has setuid and setgid. Two others are root's, in folders that users can write.
# Right: no road makes one a setuid program of root. A local run does not either.
. "$LIB/overlay.sh"
install -m 6755 -o nobody -g nogroup /dev/null site/overlay/tool
install -d -o nobody site/overlay/foreign; install -d -m 775 site/overlay/shared
for folder in foreign shared; do install -m 4755 /dev/null site/overlay/$folder/tool; done
for road in folder tarball bundle ssh; do arrives $road; has_modes '755 755 755' /out/{,foreign/,shared/}tool; rm -r /out; done
