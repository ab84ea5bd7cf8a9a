# The user deploys a repository with Git LFS by examples/roles/git. `git clone` of it works.
# Right: the first run checks it out. A filter stands in for git-lfs 3.3, which finds its server by the remote `origin`.
need git
cp -r /checkout/examples/roles/git role
up() { ends 0 git -C /srv/up -c user.name=A -c user.email=a@example.org "$@"; }
mkdir /srv/up; up init; echo '*.bin filter=large' >/srv/up/.gitattributes; echo pointer >/srv/up/model.bin; up add .; up commit -m one
git config --system filter.large.smudge 'git config remote.origin.url >/dev/null && sed s/pointer/content/'
git config --system filter.large.clean 'sed s/content/pointer/'
git config --system filter.large.required true
ends 0 git clone /srv/up by-hand
manifest <<<'- apply: {name: role, data: {git_url: /srv/up, git_path: /srv/app}}'
applies
[ "$(cat /srv/app/model.bin)" = content ] || fail "the file is only a pointer"
stable
