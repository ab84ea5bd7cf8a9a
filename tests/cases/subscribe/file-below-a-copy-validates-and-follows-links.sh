# Files below the copy of an overlay have `validate`, or name their path through a symlink.
# Right: new content refreshes the subscriber, unless `validate` rejects it. A validator that is not installed yet fails nothing.
mkdir -p overlay/app /srv/real; ln -s real /srv/link; ln -s real/app/followed /srv/short
for name in checked early linked followed; do echo good >overlay/app/$name; done
manifest <<'END'
- file:
    - /srv/real: {ensure: directory, source: overlay, recurse: true}
    - /srv/real/app/checked: {source: overlay/app/checked, validate: grep -q good %}
    - /srv/real/app/early: {source: overlay/app/early, validate: not-installed %}
    - /srv/link/app/linked: {source: overlay/app/linked}
    - /srv/short: {source: overlay/app/followed, follow: true}
- exec:
    - touch /srv/checked: {refreshonly: true, subscribe: [file#/srv/real/app/checked]}
    - touch /srv/linked: {refreshonly: true, subscribe: [file#/srv/link/app/linked]}
    - touch /srv/followed: {refreshonly: true, subscribe: [file#/srv/short]}
END
applies; rm /srv/{checked,linked,followed} || fail "not refreshed"; stable
echo bad >overlay/app/checked; refuses 0 'an earlier copy has written /srv/real/app/checked'
[ ! -e /srv/checked ] || fail "refreshed for rejected content"
stable
[ ! -e /srv/checked ] || fail "the next run refreshes for rejected content"
echo 'good again' >overlay/app/checked; applies
[ -e /srv/checked ] || fail "not refreshed for the corrected content"
