# The user keeps two projects up with examples/roles/compose. Docker is a stand-in.
# Right: a changed file or a stopped container leads to `up -d` for its project, and a failure never looks like nothing to do.
# Tier: slow
. "$LIB/role-calls.sh"
. "$LIB/compose.sh"
SHOP="/srv/ann's \$shop"
# project FOLDER SERVICE...
project() { mkdir -p "$1"; { echo services:; printf '  %s\n' "${@:2}"; } >"$1/compose.yaml"; }
# started PROJECT...: these have had an `up -d` since the last call.
started() { has_text /run/ups "$(printf '%s\n' "$@")"; : >/run/ups; }

calls compose 'compose_path: /srv/blog' "compose_path: \"$SHOP\""
is_fully_checked; foresees 2; refuses 4 'is not a folder'
project /srv/blog 'web: {image: a}' 'db: {image: b}'; project "$SHOP" 'web: {image: c}'
refuses 1 'has no `undo`' --confirm-within 10m m.yaml
disk; refuses 4 'needs a running system' --root disk/root m.yaml
settles; started blog "${SHOP##*/}"
project /srv/blog 'web: {image: new}' 'db: {image: b}'; settles; started blog

calls compose 'compose_path: /srv/blog'
rm /run/engine/blog/db; settles; started blog
echo replaced >/run/engine/blog/db; applies; started blog
touch /run/engine-is-down; foresees 2; refuses 4 'failed to connect'; rm /run/engine-is-down
project /srv/blog 'web: {image: missing}'; refuses 4 'pull access denied'; foresees 2
project /srv/blog 'web: {image: a}' 'once: {image: b}'; refuses 4 'once does not run'
calls compose 'compose_path: /srv/blog, compose_jobs: [once]'; settles
mkdir /srv/blog/inner; calls compose 'compose_path: /srv/blog/inner'; refuses 4 'has no compose.yaml'
