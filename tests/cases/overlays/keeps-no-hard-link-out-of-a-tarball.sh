# A hard link of a tarball names a file outside of it: directly, or through one of its symlinks.
# Right: the tarball is refused, and that file is neither copied nor changed.
. "$LIB/overlay.sh"
need python3
mkdir /elsewhere; install -m 600 <(echo private) /elsewhere/file; ln -s /elsewhere site/door
for target in /elsewhere/file site/door/file ../../../../../../../../../../../elsewhere/file; do
    python3 - $target <<'END' || fail "setup: no tarball"
import sys, tarfile
with tarfile.open('site.tar', 'w') as tar:
    tar.add('site')
    link = tarfile.TarInfo('site/overlay/copy'); link.type, link.linkname = tarfile.LNKTYPE, sys.argv[1]
    tar.addfile(link)
END
    refuses 1 'is not an earlier file' site.tar; [ ! -e /out/copy ] || fail "the file was copied"; has_modes 600 /elsewhere/file
done
