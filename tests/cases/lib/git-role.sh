# examples/roles/git with the real git. The account ann deploys /srv/up to $APP, and a subscriber counts its refreshes.
need git runuser
quietly useradd -m ann
# ann cannot read the role.
mkdir -m 700 roles; cp -r /checkout/examples/roles/git roles
URL=/srv/up APP=/srv/www/app OWNER=ann OPTIONS=''
: >/srv/refreshes

as_ann() { runuser -u ann -- env -C / GIT_{AUTHOR,COMMITTER}_{NAME=ann,EMAIL=ann@example.org} "$@"; }
# up ARGUMENTS, app ARGUMENTS: git in the remote, and in the checkout.
up() { as_ann git -C /srv/up "$@"; }
app() { as_ann git -C "$APP" "$@"; }
# put FILE TEXT: ann writes a file.
put() { as_ann sh -c 'mkdir -p "${1%/*}" && echo "$2" >"$1"' sh "$@"; }
# publish FILE TEXT: commits a file in the remote.
publish() { put "/srv/up/$1" "$2"; quietly up add -f -- "$1"; quietly up commit -m "$1: $2"; }
# wants REVISION: writes m.yaml. $OPTIONS has more data for the role.
wants() {
    manifest <<END
- apply:
    name: roles/git
    data: {git_url: '${URL//\'/\'\'}', git_path: '${APP//\'/\'\'}', git_user: $OWNER, git_revision: '${1//\'/\'\'}'${OPTIONS:+, $OPTIONS}}
- exec: {name: echo >>/srv/refreshes, provider: shell, refreshonly: true, subscribe: ['exec#git ${APP//\'/\'\'}']}
END
}
# refreshed COUNT: the subscriber has run so often since the last call.
refreshed() { local got; got=$(wc -l </srv/refreshes); : >/srv/refreshes; [ "$got" = "$1" ] || fail "line ${BASH_LINENO[*]}: $got refreshes, not $1"; }
# deploys REVISION TEXT: the run leaves this text in the file `version` and refreshes once, and the next run is stable.
deploys() { wants "$1"; applies; has_text "$APP/version" "$2"; stable; refreshed 1; }
# stays REVISION: the run changes nothing.
stays() { wants "$1"; stable; refreshed 0; }
# work_tree: prints the commit and all files outside of .git.
work_tree() { app rev-parse -q --verify HEAD 2>&1; find "$APP" -name .git -prune -o -type f -exec cksum {} + | sort; }
# is_refused REVISION TEXT: the run fails with this text, leaves the checkout, and refreshes nobody.
is_refused() {
    local before; before=$(work_tree)
    wants "$1"; refuses 4 "$2"; refreshed 0
    [ "$(work_tree)" = "$before" ] || fail "line ${BASH_LINENO[*]}: the checkout has changed"
}

install -d -o ann /srv/up; quietly up init -b main
publish version 1; up tag v1
