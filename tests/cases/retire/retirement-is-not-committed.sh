# The cookbook's recipe for a diskless Alpine, with a copy in place of `lbu commit`. An administrator leaves the site.
# Right: the command runs after her retirement. Otherwise the next boot gives her key and groups back.
. "$LIB/retire.sh"
. "$LIB/admins.sh"
admins() {
    manifest site.yaml <<<"- user: [\"{{ Item }}\": {each: [$1], groups: [adm], password: \"\$6\$salt\$hash\"}]"
    revision <<'END'; applies
- apply: [site.yaml: {}]
- exec: [cp /etc/group /srv/committed: {refreshonly: true, subscribe: ["apply#*"]}]
END
}
admins 'ann, eve'; admins ann
is_in eve adm && fail "setup: eve is not retired"
grep -q '^adm:.*eve' /srv/committed && fail "the saved system still has eve in adm"
stable
