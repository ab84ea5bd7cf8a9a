# The git role is given another repository for a checkout that has an unpushed commit. It refuses, and advises a push.
# Right: `origin` is still the old repository, so that the push goes there.
need git
cp -r /checkout/examples/roles/git role
commit() { ends 0 git -C "$1" -c user.name=A -c user.email=a@example.org commit --allow-empty -m "$1"; }
from() { ends 0 git init "$1"; commit "$1"; manifest <<<"- apply: {name: role, data: {git_url: $1, git_path: /srv/app}}"; }
from /srv/private; applies; commit /srv/app
from /srv/public; refuses 4 'has commits'
[ "$(git -C /srv/app remote get-url origin)" = /srv/private ] || fail "origin has changed"
