#!/bin/sh
# checkout.sh check|update URL REVISION PATH
# `check` changes nothing, and succeeds if `update` has nothing to do. `update` exits 100 if the commit stays.
#
# It keeps its own refs, so that it moves no branch of the user:
#   refs/ccm/remote/*   the branches and tags of URL
#   refs/ccm/seen/*     commits that came from URL, and that a forced push may have dropped there
#   refs/ccm/from       the old commit, until the new one is complete and has been reported
set -eu
task=$1 url=$2 revision=$3 path=$4
export GIT_TERMINAL_PROMPT=0 SSH_ASKPASS=false SSH_ASKPASS_REQUIRE=force
umask 022

fail() { printf '%s\n' "$*" >&2; exit 1; }
commit_of() { git rev-parse --quiet --verify "$1^{commit}" 2>/dev/null; }
has_digits() { [ "$(expr "x$revision" : "x[0-9a-fA-F]\{$1\}\$")" != 0 ]; }
is_pinned() { has_digits 40 || has_digits 64; }
# A fetch that was killed can leave a commit without its files.
is_here() { git rev-list --quiet --objects "$1^{commit}" --not --all 2>/dev/null; }
is_local() { [ -n "$1" ] && [ "$(git rev-list --count "$1" --not --remotes --glob=refs/ccm)" != 0 ]; }
fetch() { git -c gc.autoDetach=false fetch --quiet --update-shallow --prune --no-prune-tags --no-recurse-submodules -- "$url" "$@"; }
add_origin() { git config remote.origin.url >/dev/null || git remote add -- origin "$url"; }
# among_changed [OPTION] FROM TO: prints those paths of its input that differ between two commits.
among_changed() { { sort -u; git diff-tree -r --name-only "$@"; } | sort | uniq -d; }

# Prints the commits of all refs of URL that the revision can mean. NAME^{} follows an annotated tag.
advertised() {
    printf '%s\n' "$refs" | name=$revision awk '
        BEGIN { name = ENVIRON["name"]; means[name]; means["refs/heads/" name]; means["refs/tags/" name] }
        { sub(/\^[{][}]$/, "", $2) }
        $2 in means { commits[$2] = $1 }
        END { for (ref in commits) print commits[ref] }' | sort -u
}

# Sets `wanted` to a hash, which may be short.
resolve() {
    wanted=''
    if ! is_pinned; then
        refs=$(git ls-remote -- "$url") || fail "cannot read $url"
        wanted=$(advertised)
    fi
    case $wanted in
        *[!0-9a-f]*) fail "$revision is a tag and a branch: write refs/tags/$revision or refs/heads/$revision" ;;
        '')
            has_digits 7,64 || fail "$url has no tag or branch $revision"
            wanted=$(printf %s "$revision" | tr A-F a-f) ;;
    esac
}

# Sets `commit` to what `wanted` means here, if anything. A short hash is never taken for a local branch.
look_up() {
    commit=$(for object in $(git rev-parse --disambiguate="$wanted"); do commit_of "$object" || :; done | sort -u)
    case $commit in *[!0-9a-f]*) fail "$revision is the start of several commits: give more digits" ;; esac
}

# The owner of a link could otherwise choose the folder that root fills.
refuse_foreign_links() {
    part=$(dirname "$path/.")
    while [ -n "$part" ]; do
        [ -z "$(find "$part" -prune -type l ! -user 0)" ] || fail "$part is a link of another user: name its target, or set git_user"
        part=${part%/*}
    done
}

create() {
    [ "$(id -u)" != 0 ] || refuse_foreign_links
    # A first clone that fails leaves the folder empty.
    trap '[ "$(ls -A | grep -vx lost+found)" != .git ] || commit_of HEAD >/dev/null || rm -rf .git' EXIT
    if [ ${#wanted} = 64 ]; then export GIT_DEFAULT_HASH=sha256; fi
    git init --quiet
}

download() {
    look_up
    if ! is_pinned || ! is_here "$commit" || is_local "$commit" || is_local "$head"; then
        fetch '+refs/heads/*:refs/ccm/remote/heads/*' '+refs/tags/*:refs/ccm/remote/tags/*' || fail "cannot fetch $url"
        look_up
    fi
    # A commit of no branch or tag, as of a pull request.
    is_here "$commit" || { fetch "$wanted:refs/ccm/seen/$wanted" && look_up; } || fail "$url has no commit $revision"
    is_local "$commit" || git update-ref "refs/ccm/seen/$commit" "$commit"
}

switch() {
    if [ -n "$head" ]; then
        ! is_local "$head" || fail "$path has commits that are not in $url: push them, or check out an older commit"
        # git would bring these files back without a word.
        deleted=$(git ls-files --deleted | among_changed --diff-filter=d "$head" "$commit")
        [ -z "$deleted" ] || fail "$revision changes files that were deleted in $path: $deleted"
    fi
    # Git LFS finds its server by this remote.
    add_origin
    git update-ref refs/ccm/from "$from"
    git switch --quiet --detach --no-overwrite-ignore --no-recurse-submodules "$commit" && return
    [ "$(commit_of HEAD)" != "$from" ] || git update-ref -d refs/ccm/from
    fail "cannot check out $revision in $path"
}

cd "$path"
head='' from=''
if [ -e .git ]; then
    # Fails if the checkout belongs to another user. With a damaged .git, git would use a checkout further up.
    prefix=$(git rev-parse --show-prefix)
    [ -z "$prefix" ] || fail "$path/.git is not a repository"
    head=$(commit_of HEAD) || :
    from=$(git rev-parse --quiet --verify refs/ccm/from) || :
elif [ -n "$(find . ! -name . -prune ! -name lost+found)" ]; then
    fail "$path is neither empty nor a checkout"
fi
resolve

if [ "$task" = check ]; then
    [ -n "$head" ] && [ -z "$from" ] && look_up && [ "$commit" = "$head" ] && [ "$(git config remote.origin.url)" = "$url" ]
    exit
fi

[ -e .git ] || create
# A first checkout starts from the empty tree.
from=${from:-${head:-$(git mktree </dev/null)}}
download
[ "$commit" = "$head" ] || switch

# git moves HEAD even if it could not write a file, as on a full disk. A file that was committed with CRLF can always look changed.
missed=$(git diff --numstat --no-renames --ignore-submodules --ignore-cr-at-eol HEAD -- | cut -f 3- | among_changed "$from" "$commit")
[ -z "$missed" ] || fail "the checkout in $path is incomplete: correct the cause, and run git restore for $missed"

# For `git describe`, and for git by hand.
tag=tags/${revision#refs/tags/}
if git show-ref --quiet --verify "refs/ccm/remote/$tag" && ! is_local "$(commit_of "refs/$tag")"; then
    git update-ref "refs/$tag" "refs/ccm/remote/$tag"
fi
add_origin
git remote set-url -- origin "$url"

# After a change, the last step of the manifest removes this ref.
[ "$commit" != "$from" ] || { git update-ref -d refs/ccm/from; exit 100; }
