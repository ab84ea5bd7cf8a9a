#!/bin/sh
# checkout.sh check|update URL REVISION PATH FORCE SUBMODULES
# `check` changes nothing, and succeeds if `update` has nothing to do. `update` exits 100 if the commit and the files stay.
#
# It keeps its own refs, so that it moves no branch of the user:
#   refs/ccm/remote/*   the branches and tags of URL
#   refs/ccm/seen/*     commits that came from URL, and that a forced push may have dropped there
#   refs/ccm/from       the old commit, until the new one is complete and has been reported
set -eu
task=$1 url=$2 revision=$3 path=$4 force=$5 submodules=$6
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
gitmodules() { git config --blob HEAD:.gitmodules "$@" 2>/dev/null; }
# Prints a line for each edited file. Without the last option, a file that was committed with CRLF can always look changed.
edits() { git -c diff.autoRefreshIndex=false diff --numstat --no-renames --ignore-submodules --ignore-cr-at-eol HEAD --; }
has_edits_to_drop() { [ "$force" = true ] && [ -n "$head" ] && [ -n "$(edits || echo unknown)" ]; }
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
        [ ! -L "$part" ] || [ -z "$(find "$part" -prune ! -user 0)" ] || fail "$part is a link of another user: name its target, or set git_user"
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
        each_submodule refuse_replacement
        [ "$force" != true ] || drop_edits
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

# `git reset --hard` would also remove a file that is only staged, or that has taken the place of a folder.
drop_edits() {
    git reset --quiet
    git diff -z --name-only --ignore-submodules --diff-filter=MT | git checkout-index --index --force -z --stdin
    git diff -z --name-only --ignore-submodules --diff-filter=D | git checkout-index --index -z --stdin ||
        fail "untracked files in $path have the place of tracked ones: move them away"
}

# Goes to the checkout, and sets `head`, `from` and `wanted`.
enter() {
    cd "$path" || exit
    head='' from=''
    if [ -e .git ]; then
        # Fails if the checkout belongs to another user. With a damaged .git, git would use a checkout further up.
        prefix=$(git rev-parse --show-prefix) || exit
        [ -z "$prefix" ] || fail "$path/.git is not a repository"
        head=$(commit_of HEAD) || :
        from=$(git rev-parse --quiet --verify refs/ccm/from) || :
    elif [ -n "$(find . ! -name . -prune ! -name lost+found)" ]; then
        fail "$path is neither empty nor a checkout"
    fi
    resolve
}

# each_submodule FUNCTION: treats each submodule as a checkout of its own, since `git submodule update` can lose local work.
each_submodule() {
    [ "$submodules" = true ] || return 0
    gitmodules --name-only --get-regexp '^submodule\..*\.path$' | while IFS= read -r key; do
        folder=$(gitmodules "$key") section=${key%.path}
        revision=$(git --literal-pathspecs ls-tree HEAD -- "$folder" | awk '$2 == "commit" { print $3 }')
        if [ -z "$revision" ] || [ "$(gitmodules "$section.update")" = none ]; then continue; fi
        # The address comes from the repository, so git must limit its protocols.
        (path=$path/$folder; export GIT_PROTOCOL_FROM_USER=0; "$1") </dev/null
        # A || on the line above would turn `set -e` off in the function.
        code=$?; [ $code = 0 ] || exit $code
    done
}

# git would write over a submodule whose place the new commit gives to files.
refuse_replacement() {
    [ -e "$path/.git" ] || return 0
    part=$folder
    while [ "$part" != . ]; do
        case $(git --literal-pathspecs ls-tree "$commit" -- "$part" | cut -d ' ' -f 2):$part in
            blob:* | "tree:$folder") fail "the new commit has files in place of the submodule $path: move its content away" ;;
        esac
        part=$(dirname -- "$part")
    done
}

check_submodule() { url=$(git config "$section.url") && [ -d "$path" ] && enter && check; }

update_submodule() {
    [ ! -L "$path" ] || fail "$path is a link, not a submodule"
    for step in init sync; do git --literal-pathspecs submodule --quiet $step -- "$folder"; done
    url=$(git config "$section.url")
    mkdir -p "$path"
    enter; update
    git update-ref -d refs/ccm/from
}

check_files() { ! has_edits_to_drop && each_submodule check_submodule; }

check() {
    [ -n "$head" ] && [ -z "$from" ] && look_up && [ "$commit" = "$head" ] && [ "$(git config remote.origin.url)" = "$url" ] && check_files
}

update() {
    [ -e .git ] || create
    # A first checkout starts from the empty tree.
    from=${from:-${head:-$(git mktree </dev/null)}}
    download
    if [ "$commit" != "$head" ]; then switch; elif has_edits_to_drop; then drop_edits; fi

    # git moves HEAD even if it could not write a file, as on a full disk.
    missed=$(edits | cut -f 3- | among_changed "$from" "$commit")
    [ -z "$missed" ] || fail "the checkout in $path is incomplete: correct the cause, and run git restore for $missed"

    # For `git describe`, and for git by hand.
    tag=tags/${revision#refs/tags/}
    if git show-ref --quiet --verify "refs/ccm/remote/$tag" && ! is_local "$(commit_of "refs/$tag")"; then
        git update-ref "refs/$tag" "refs/ccm/remote/$tag"
    fi
    add_origin
    git remote set-url -- origin "$url"
    each_submodule update_submodule
}

if [ "$task" = check ]; then
    [ -d "$path" ] || exit
    enter; check; exit
fi

if [ ! -e "$path" ]; then refuse_foreign_links; mkdir -p "$path"; fi
enter
if [ -n "$head" ] && check_files; then code=100; else code=0; fi
update
# After a new commit, the last step of the manifest removes this ref.
[ "$commit" != "$from" ] || { git update-ref -d refs/ccm/from; exit $code; }
