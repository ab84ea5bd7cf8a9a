# Files of an overlay have their own resources with `validate`, above the copy. One check needs what the copy's subscriber makes.
# Right: rejected content never arrives, in any run, but the other files do.
mkdir -p overlay/app; echo good >overlay/app/a; echo good >overlay/app/words; cp /bin/sh overlay/app/program
manifest <<'END'
- file:
    - /srv/app/a: {source: overlay/app/a, parents: true, validate: grep -qf /srv/patterns %}
    - /srv/app/program: {source: overlay/app/program, parents: true, mode: "0755", validate: "% -c true"}
    - /srv: {ensure: directory, source: overlay, recurse: true}
- exec:
    - cp /srv/app/words /srv/patterns: {refreshonly: true, subscribe: [file#/srv]}
    - touch /srv/refreshed: {refreshonly: true, subscribe: [file#/srv/app/a]}
END
refuses 4 '/srv/app/a is left as it was'; applies; has_text /srv/app/a good
rm /srv/refreshed || fail "not refreshed"
echo bad >overlay/app/a; echo new >overlay/app/b; printf '\177ELFbroken' >overlay/app/program
for _ in 1 2; do
    refuses 4 '/srv/app/a is left as it was'; has_text /srv/app/a good; has_text /srv/app/b new
    cmp -s /bin/sh /srv/app/program || fail "the damaged program is installed"
done
[ ! -e /srv/refreshed ] || fail "refreshed without a change"
