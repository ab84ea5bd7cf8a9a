# A user without root follows the first 35 lines of the README.
# Right: they have the manifest of examples/first and its whole output, and the file is written.
. "$LIB/transcript.sh"
head -n 35 /checkout/README.md >screen.md
block yaml <screen.md | diff - /checkout/examples/first/manifest.yaml || fail "the README has another manifest"
block console <screen.md >written.txt
install -D -m 644 {/checkout/,}examples/first/manifest.yaml; chmod 755 .; rm -rf /tmp/ccm-first
shows written.txt 0 setpriv --reuid 65534 --regid 65534 --clear-groups env HOME=/nonexistent
has_text /tmp/ccm-first/app.conf $'greeting = Hello\nplace = home'
