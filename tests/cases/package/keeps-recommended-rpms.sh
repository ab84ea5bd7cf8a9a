# An .rpm recommends a package that only the mirror has: by its name, under a condition, or in a newer version than is provided.
# Right: both are installed.
# Tier: system
. "$LIB/package-mirror.sh"
check() {
    pack main extra 1 Provides virtual 2; use_mirror; plug
    pack site old 1 Provides virtual 1; add "$file"
    for recommended in extra '(extra if old)' 'virtual >= 2'; do
        pack site tool 1 Recommends "$recommended"; wants "$(from_file tool)"
        applies; has tool && has extra || fail "$recommended is missing"
        drop tool extra
    done
}
with dnf
