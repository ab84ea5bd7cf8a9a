# A file of an overlay has its own resource with `validate`, above the copy. The check needs another file of the overlay.
# Right: rejected content never arrives, in any run, but the other files do.
mkdir -p overlay/app; echo good >overlay/app/a; echo good >overlay/app/patterns
manifest <<'END'
- file:
    - /srv/app/a: {source: overlay/app/a, parents: true, validate: grep -qf /srv/app/patterns %}
    - /srv: {ensure: directory, source: overlay, recurse: true}
- exec:
    - touch /srv/refreshed: {refreshonly: true, subscribe: [file#/srv/app/a]}
END
refuses 4 '/srv/app/a is not copied'; applies; has_text /srv/app/a good
rm /srv/refreshed || fail "not refreshed"
echo bad >overlay/app/a; echo new >overlay/app/b
for _ in 1 2; do
    refuses 4 '/srv/app/a is left as it was'; has_text /srv/app/a good; has_text /srv/app/b new
done
[ ! -e /srv/refreshed ] || fail "refreshed without a change"
