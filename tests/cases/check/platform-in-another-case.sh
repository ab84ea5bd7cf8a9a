# A condition from Ansible compares the system's family with "Debian".
# Right: the resource fails, and says that the fact is in lower case. Other comparisons get no message, and `strict` accepts all.
when() {
    manifest <<<"- file: [/srv/a: {content: a, control: {if: '$1'}}]"
    echo '  strict: true' >>m.yaml
}
when 'Facts.host.info.platformFamily == "Debian"'
refuses 4 'lower case'
family=Facts.host.info.platformFamily
for right in "$family"' == "debian"' "$family"' != "" && "Ab" != "AB"' "$family == \"Debian\" || $family == \"debian\""; do
    when "$right"; applies; exits 1 grep 'lower case' out.txt || fail "a warning for $right"
done
