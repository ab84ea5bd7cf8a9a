# The user deploys tags, branches and commits with examples/roles/git, while the remote changes.
# Right: the checkout follows, and the subscriber runs once for each new commit.
# Tier: slow
. "$LIB/git-role.sh"
first=$(up rev-parse HEAD)
wants v1; ends 0 ccm check m.yaml
applies --noop m.yaml; [ ! -e /srv/www ] || fail "the dry run has made the folder"
deploys v1 1
[ -z "$(find "$APP" ! -user ann)" ] || fail "not all files belong to ann"
stable --noop m.yaml
# Other names of the same commit.
for name in main HEAD refs/heads/main "$first" "${first:0:7}" "${first^^}"; do stays "$name"; done

publish version 2; up tag -a -m two v2
stays v1
everything() { find "$APP" -printf '%p %T@\n' | sort; }
wants v2; before=$(everything); applies --noop --format report m.yaml
grep -q '^may change *exec#git' out.txt && [ "$(everything)" = "$before" ] || fail "the dry run: $(cat out.txt)"
deploys v2 2
stays "$(up rev-parse v2)"

publish version 3; quietly up tag -f -a -m moved v2
deploys v2 3
[ "$(app describe)" = v2 ] || fail "git describe: $(app describe 2>&1)"

publish version 4; deploys main 4
dropped=$(up rev-parse HEAD)
quietly up reset --hard v1; publish version forced; deploys main forced
deploys "${first:0:9}" 1

up branch v2; is_refused v2 'write refs/tags/v2 or refs/heads/v2'
deploys refs/tags/v2 3
deploys refs/heads/v2 forced
# A name that looks like a hash.
up tag 20240101 v1; deploys 20240101 1
publish version proposed; up update-ref refs/pull/1/head HEAD; quietly up reset --hard HEAD~
deploys refs/pull/1/head proposed

mv /srv/up /srv/away
stays "$(app rev-parse HEAD)"
deploys "$dropped" 4
mv /srv/away /srv/up; deploys main forced

ln -s up /srv/moved; URL=/srv/moved
stays main; stable --noop m.yaml
[ "$(app remote get-url origin)" = /srv/moved ] || fail "origin is $(app remote get-url origin)"
quietly up checkout --orphan other; publish version unrelated; deploys other unrelated

# A file with CRLF that git would now store with LF always looks changed.
publish dos $'text\r'; publish .gitattributes 'dos text'; publish version crlf; deploys other crlf

rm -r /srv/up/.git; quietly up init --object-format=sha256; publish version long
APP=/srv/long; deploys HEAD long; stays "$(up rev-parse HEAD)"
