# A role has seeded a file, and `control` skips it from then on. Now the role cannot be read. The manifest also has a purge.
# Right: a purge that would remove something warns. It goes on if the role lacks a program, but not if the role is invalid.
# A role that is missing or has no seed gets no warning.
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
            touch /srv/app/key
            if [ "$fault" = "$FAILS" ]; then
                warns 'apply#setup.yaml is skipped and cannot be read'
                has_text <(ls /srv/app) a; has_text <(grep -c 'not protected' out.txt) 1
            else
                warns 'is invalid'; has_text <(ls /srv/app) $'a\nkey'
            fi
        done
        manifest setup.yaml <<<"$fault"
        touch /srv/app/stray; applies; lacks 'not protected'; has_text <(ls /srv/app) a
    done
    rm setup.yaml; touch /srv/app/stray; applies; lacks 'not protected'; has_text <(ls /srv/app) a
done
for fault in '/srv/app/key: {content: x, replce: false}' '/srv/app/key: {content: "{{ 1 }}", replace: false, mode: rw}' \
    '/srv/app/key: {content: x, replace: false, owner: "{{ user }}"}' '/srv/app/key: {replace: false, owner: "{{ 0 }}"}' \
    '/srv/app/key: {content: "{{ 1 }}", replace: false, '{template,source}': x}' \
    'srv/app/key: {content: x, replace: false}' 'defaults: {ensure: presnt}, /srv/app/key: {replace: false}'; do
    manifest setup.yaml <<<"- file: [$fault]"
    touch /srv/app/key; warns 'is invalid'; has_text <(ls /srv/app) $'a\nkey'
done
for lack in '"{{ Data.path ?? `` }}": {content: x, replace: false}' \
    '"{{ Data.folder ?? `` }}key": {content: x, replace: false}' '/srv/b: {replace: false, ensure: "{{ Data.state }}"}' '~nemo/b: {content: x, replace: false}'; do
    manifest setup.yaml <<<"- file: [$lack]"
    touch /srv/app/key; applies; has_text <(ls /srv/app) a
done
manifest setup.yaml <<<"$SEED"$'\n''- mount: [/mnt/x: {ensure: mounted, device: "{{ Data.disk ?? `` }}", fstype: ext4, mkfs: true}]'
touch /srv/app/stray; applies; has_text <(ls /srv/app) a
