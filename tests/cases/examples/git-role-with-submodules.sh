# The user deploys a repository with nested submodules by examples/roles/git.
# Right: they follow the recorded commits, their local work is safe, and subscribers wait until all are there.
# Tier: system
. "$LIB/git-role.sh"
SUB="ann's lib"
# release NAME TEXT: commits the file `code` in /srv/NAME.
release() { put "/srv/$1/code" "$2"; up -C "../$1" add -A; quietly up -C "../$1" commit -m "$2"; }
# raise TEXT: the remote takes a new commit of the submodule.
raise() { release lib "$1"; quietly up submodule update --remote; quietly up commit -am "$1"; }
up config --global protocol.file.allow always
for name in lib inner; do install -d -o ann /srv/$name; quietly up init -b main /srv/$name; done
release inner 1; quietly up -C ../lib submodule add ../inner; release lib 1
quietly up submodule add ../lib "$SUB"; quietly up commit -m lib

deploys main 1; [ ! -e "$APP/$SUB/code" ] || fail "a submodule was fetched unasked"
OPTIONS='git_submodules: true'
up config --global protocol.file.allow user; is_refused main "transport 'file' not allowed"; up config --global protocol.file.allow always
ends 2 ccm apply --detailed-exitcodes m.yaml; has_text "$APP/$SUB/inner/code" 1; stays main; stable --noop m.yaml

raise 2; mv /srv/lib /srv/away; refuses 4 'cannot fetch /srv/lib'; refuses 4 'cannot fetch /srv/lib'; refreshed 0
mv /srv/away /srv/lib; deploys main 1; has_text "$APP/$SUB/code" 2
put "$APP/$SUB/code" mine; stays main
raise 3; refuses 4 'local changes'; has_text "$APP/$SUB/code" mine
OPTIONS+=', git_force: true'; deploys main 1; has_text "$APP/$SUB/code" 3
rm -r "${APP:?}/$SUB"; applies; has_text "$APP/$SUB/inner/code" 1; stays main
put "$APP/$SUB/code" mine; quietly app -C "$SUB" commit -am mine; is_refused main 'has commits that are not in'

APP=/srv/fresh; deploys main 1
app submodule status --recursive >status.txt; [ "$(grep -c '^ ' status.txt)" = 2 ] || fail "git says: $(cat status.txt)"
APP=/home/ann/clone; quietly as_ann git clone --recursive /srv/up $APP; stays main
raise 4; deploys main 1; has_text "$APP/$SUB/code" 4
quietly up rm -f "$SUB"; publish "$SUB" plain; is_refused main 'in place of the submodule'
mv "$APP/$SUB" /srv/saved; as_ann mkdir "$APP/$SUB"; deploys main 1; has_text "$APP/$SUB" plain
