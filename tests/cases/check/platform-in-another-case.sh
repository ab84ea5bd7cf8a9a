# A condition from Ansible compares the system's family with "Debian".
# Right: a warning says that the fact is in lower case. Other comparisons get none, and `strict` accepts all.
when() {
    manifest <<<"- file: [/srv/a: {content: a, control: {if: '$1'}}]"
    echo '  strict: true' >>m.yaml
    applies m.yaml
}
when 'Facts.host.info.platformFamily == "Debian"'
grep -q 'lower case' out.txt || fail "no warning: $(cat out.txt)"
family=Facts.host.info.platformFamily
for right in "$family"' == "debian"' "$family"' != "" && "Ab" != "AB"' "$family == \"Debian\" || $family == \"debian\""; do
    when "$right"; exits 1 grep 'lower case' out.txt || fail "a warning for $right"
done
