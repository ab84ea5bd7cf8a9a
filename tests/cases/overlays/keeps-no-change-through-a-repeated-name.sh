# A tarball has a symlink, and a private file or folder of the same name. It is only checked.
# Right: it is refused, and the link's target keeps its content and its mode.
. "$LIB/overlay.sh"
mkdir -p /elsewhere other/site; echo mine >/elsewhere/file
ln -s /elsewhere/file site/a; install -m 600 <(echo theirs) other/site/a
ln -s /elsewhere site/b; mkdir -m 700 other/site/b
for name in a b; do for order in '. other' 'other .'; do
    tar cf site.tar site/manifest.yaml site/overlay; for from in $order; do tar rf site.tar -C "$from" site/$name; done
    ends 1 ccm check site.tar; says "site/$name is a symlink, but another member"
    has_text /elsewhere/file mine; has_modes '644 755' /elsewhere/file /elsewhere
done; done
