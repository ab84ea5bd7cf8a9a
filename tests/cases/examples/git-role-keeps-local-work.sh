# Somebody works in a checkout of examples/roles/git, or the folder was there before.
# Right: no edit, commit or file is lost. The run fails if the new revision needs their place.
# Tier: slow
. "$LIB/git-role.sh"
publish settings default; publish .gitignore 'cache*'
deploys main 1

put "$APP/settings" mine; put "$APP/notes" mine
stays main
publish version 2; deploys main 2
has_text "$APP/settings" mine; has_text "$APP/notes" mine
publish settings new; publish version 3
is_refused main 'local changes'
app add settings; is_refused main 'local changes'
quietly app reset; app update-index --assume-unchanged settings; is_refused main 'local changes'
app update-index --no-assume-unchanged settings
rm "$APP/settings"; is_refused main 'were deleted'
stays "$(app rev-parse HEAD)"; stable --noop m.yaml
app restore settings; deploys main 3

# in_the_way LOCAL NEW: an untracked or ignored file has the place of a new one.
in_the_way() {
    put "$APP/$1" mine; publish "$2" theirs
    is_refused main 'cannot check out'
    rm -r "${APP:?}/${1%/*}"; deploys main 3
}
in_the_way notes notes
in_the_way cache1 cache1
in_the_way cache2/file cache2
in_the_way cache3 cache3/file

put "$APP/settings" fixed; quietly app commit -am fix
is_refused main 'has commits that are not in'
# To name a local commit does not make it safe to leave.
URL=/srv/up/; stays "$(app rev-parse HEAD)"; is_refused main 'has commits that are not in'
quietly up pull --ff-only "$APP" HEAD; publish version 4; deploys main 4

APP=/home/ann/clone; quietly as_ann git clone /srv/up "$APP"
stays main
quietly up commit --amend -m again; publish version 5; deploys main 5
quietly app switch main; put "$APP/version" mine; quietly app commit -am mine
is_refused main 'has commits that are not in'

APP=/home/ann/shallow; quietly as_ann git clone --depth 1 -b v1 file:///srv/up "$APP"
deploys main 5

# The folder is inside another checkout.
APP=/home/ann/clone/inner; put "$APP/version" mine
is_refused main 'neither empty nor a checkout'
as_ann mkdir "$APP/.git"; is_refused main 'is not a repository'
APP=/home/ann/clone/empty; as_ann mkdir "$APP"; deploys main 5
has_text /home/ann/clone/version mine

OWNER=root; is_refused v1 'dubious ownership'
[ "$(stat -c %U "$APP")" = ann ] || fail "the folder has a new owner"
