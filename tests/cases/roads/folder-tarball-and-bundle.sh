# One repository is applied from its folder, as a tarball and as a bundle.
# Right: all give the same file, and the bundle has no clear secret.
. "$LIB/roads.sh"
applies repo/hosts/gate; has_text /srv/mail "$GATE"
applies repo/hosts/nas; has_text /srv/mail "$NAS"
tar czf repo.tgz repo
ends 0 ccm bundle create repo/hosts/nas -o nas.ccm --key key
exits 1 grep -q lantern nas.ccm || fail "the bundle has the secret"
rm -r repo
applies repo.tgz --manifest hosts/gate; has_text /srv/mail "$GATE"
works nas.ccm; has_text /srv/mail "$NAS"
