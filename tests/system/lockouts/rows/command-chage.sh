# The operator's own account expires.
boots=yes
before() {
    with_address
    manifest <<'END'
- exec:
    - chage --expiredate 2001-01-01 root: {undo: "true"}
END
}
