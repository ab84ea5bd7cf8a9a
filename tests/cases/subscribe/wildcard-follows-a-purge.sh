# A purged directory has a file for each entry, and a command subscribes to "file#DIRECTORY/*". An entry is removed.
# Right: the command runs once, as it does for a new entry: also in roles, after a failure, after an undo and in a session.
. "$LIB/slips.sh"
mkdir base; echo default >base/default.conf
copy='file: [/srv/sites: {ensure: directory, source: base, recurse: true, purge: true}]'
reload='exec: [reload: {provider: shell, command: "test ! -e /srv/broken && cat /srv/sites/* >>/srv/served", refreshonly: true, subscribe: ["file#/srv/sites/*"]}]'
entries() { echo "file: ['/srv/sites/{{ Item }}.conf': {each: [$1], ensure: present, content: \"{{ Item }}\\n\"}]"; }
site() { printf -- '- %s\n' "$@" | manifest; echo '  strict: true' >>m.yaml; }
served() { [ "$(xargs </srv/served)" = "$1" ] || fail "served is '$(xargs </srv/served)', not '$1', after: $(cat m.yaml out.txt)"; : >/srv/served; }
stray() { echo stray >/srv/sites/stray.conf; }

site "$copy" "$(entries 'blog, staging')" "$reload"; applies; served 'blog default staging'
site "$copy" "$(entries blog)" "$reload"
applies --noop --format report m.yaml; grep -q 'would.*exec#reload' out.txt || fail "the dry run: $(cat out.txt)"; served ''
applies --undoable m.yaml; served 'blog default'; stable
ends 0 ccm undo; served 'blog default staging'; applies; served 'blog default'
echo new >base/default.conf; applies; served 'blog new'

# The refresh stays due, also for a renamed manifest.
for next in m.yaml renamed.yaml; do
    stray; touch /srv/broken; ends 4 ccm apply m.yaml; ends 4 ccm apply m.yaml
    rm /srv/broken; cp m.yaml renamed.yaml; applies $next; served 'blog new'; stable $next; stable
done

# The directory's own mode refreshes nobody, and leaves nothing due.
chmod 700 /srv/sites; site "${copy/purge/mode: \"0755\", purge}" "$(entries blog)" "$reload"; applies; served 'blog new'
chmod 700 /srv/sites; touch /srv/broken; applies; rm /srv/broken; stable; served ''

# The directory is the only match, also from another role.
site "$copy" "$reload"; works; lacks level=WARN; served new
manifest copy.yaml <<<"- $copy"; manifest reload.yaml <<<"- $reload"
site 'apply: [copy.yaml: {}, reload.yaml: {}]'; stray; works; lacks level=WARN; served new
stray; touch /srv/broken; ends 4 ccm apply m.yaml; rm /srv/broken; applies; served new; stable

# `require` does not mean the directory.
printf -- '- %s\n' "$copy" 'exec: [/bin/true: {require: ["file#/srv/sites/*"]}]' | manifest; warns 'matches no earlier resource'

mkdir session; stray
for expected in new ''; do
    ends 0 ccm ensure file /srv/sites directory --session session --source base --recurse --purge
    ends 0 ccm ensure exec "sh -c 'cat /srv/sites/* >>/srv/served'" --session session --refresh-only --subscribe 'file#/srv/sites/*'
    served "$expected"
done

# The purge and the files of a scaffold count too.
scaffold='scaffold: [/srv/sites: {ensure: present, source: base, purge: true}]'
site "$scaffold" "$(entries 'blog, staging')" "$reload"; applies; served 'blog new staging'
site "$scaffold" "$(entries blog)" "$reload"; applies; served 'blog new'; stable
echo newer >base/default.conf; applies; served 'blog newer'
printf -- '- %s\n' "$scaffold" "$reload" | manifest; applies; lacks 'matches no earlier resource'
