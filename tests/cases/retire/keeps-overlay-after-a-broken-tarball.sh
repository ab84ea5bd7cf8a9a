# One tarball is cut between two members. Another has the overlay's folders, but none of its files.
# Right: neither retires anything.
. "$LIB/overlay-revisions.sh"
put overlay/etc/app/a; put overlay/etc/app/b; point overlay/etc/app/c a; release 1; applies 1.tgz
tar --sort=name -cf whole.tar manifest.yaml overlay
block=$(tar -tRf whole.tar | sed -n 's|^block \([0-9]*\): .*/b$|\1|p'); head -c $((block * 512)) whole.tar >cut.tar
refuses 1 truncated cut.tar
rm overlay/etc/app/*; release 2; applies 2.tgz; there /etc/app/{a,b,c}
