# A build server runs the commands of docs/checking.md: for the same site, for one that drops a user, and for one that is not YAML.
# Right: only the first build succeeds.
. "$LIB/recipes.sh"
need git
recipe checking 'See what stays'
script="$(grep '^ccm check' excerpt.txt) $(quoted --deny-warnings)"
manifest site.yaml <<<'- user: [ann: {}, bob: {}]'
quietly git init; git add site.yaml; git -c user.name=a -c user.email=a@b commit -qm first; git update-ref refs/remotes/origin/main HEAD
ends 0 sh -c "$(grep ^git excerpt.txt)"
ends 0 bash -c "$script"
manifest site.yaml <<<'- user: [ann: {}]'; ends 1 bash -c "$script"
grep -q 'user#bob' out.txt || fail "the dropped user is not named: $(cat out.txt)"
manifest site.yaml <<<'- user: [ann: {}, bob: {}'; ends 1 bash -c "$script"
