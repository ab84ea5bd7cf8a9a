# Sets keys in a file that git wrote.
# Right: git reads them, and the file is what git itself would have made of it.
need git
for file in ours theirs; do
    git config -f /srv/$file.gitconfig remote.origin.url old; git config -f /srv/$file.gitconfig remote.origin.fetch one
    git config -f /srv/$file.gitconfig core.autoCRLF true; git config -f /srv/$file.gitconfig core.pager less
done
manifest <<'EOF'
- file:
    - /srv/ours.gitconfig:
        ensure: present
        into: ini
        validate: git config -l -f %
        values: {'remote "origin"': {url: "https://h/a?b=c", fetch: [one, two]}, core: {pager: null, autocrlf: true}, user: {name: Ann Lee}}
EOF
applies; stable
theirs() { git config -f /srv/theirs.gitconfig "$@"; }
theirs remote.origin.url 'https://h/a?b=c'; theirs --add remote.origin.fetch two; theirs --unset core.pager; theirs user.name 'Ann Lee'
diff /srv/{ours,theirs}.gitconfig || fail "the files differ"
sed -i 's/name: Ann Lee/bad_name: a/' m.yaml
exits 4 ccm apply m.yaml >out.txt 2>&1 && cmp /srv/{ours,theirs}.gitconfig || fail "a file that git refuses was written"
