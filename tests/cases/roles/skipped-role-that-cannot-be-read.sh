# A role has seeded a file, and `control` skips it from then on. Now the role cannot be read. The manifest also has a purge.
# Right: the purge goes on, but warns when it removes something. A role that is missing or has no seed gets no warning.
. "$LIB/slips.sh"
mkdir files; echo a >files/a
ROLE="- apply: [setup.yaml: {control: {unless: \"fileExists('/srv')\"}}]"
PURGE='- file: [/srv/app: {ensure: directory, source: files, recurse: true, purge: true}]'
SEED='- file: [/srv/app/key: {content: x, replace: false}]'
FAILS="- file: [\"/srv/{{ output('no-such-program') }}\": {content: x}]"
manifest inner.yaml <<<"$SEED"
for resources in "$ROLE"$'\n'"$PURGE" "$PURGE"$'\n'"$ROLE"; do
    manifest <<<"$resources"
    for fault in "$FAILS" '- file: [{'; do
        for seed in "$SEED" '- apply: [inner.yaml: {}]'; do
            manifest setup.yaml <<<"$seed"$'\n'"$fault"
            rm -rf /srv/app; applies; lacks 'not protected'
            touch /srv/app/key; warns 'apply#setup.yaml is skipped and cannot be read'
            has_text <(ls /srv/app) a; has_text <(grep -c 'not protected' out.txt) 1
        done
        manifest setup.yaml <<<"$fault"
        touch /srv/app/stray; applies; lacks 'not protected'; has_text <(ls /srv/app) a
    done
    rm setup.yaml; touch /srv/app/stray; applies; lacks 'not protected'; has_text <(ls /srv/app) a
done
