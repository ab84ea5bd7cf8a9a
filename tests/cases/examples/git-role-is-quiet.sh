# Root deploys with examples/roles/git in a strict site.
# Right: the role adds no "not checked" to the check, and no skipped resource to later runs.
# Tier: slow
. "$LIB/role-calls.sh"
need git
quietly git init /srv/up; quietly git -C /srv/up -c user.name=ann -c user.email=ann@example.org commit --allow-empty -m first
calls git 'git_url: /srv/up, git_path: /srv/www/app'
is_fully_checked; settles
