# An unsigned file needs a package of the mirror.
# Right: the error names the dependency before the signature. With the dependency listed first, the file is installed.
. "$LIB/package-mirror.sh"
check() {
    build main needed 1; build site app 1 Depends needed; use_mirror; plug
    wants "$(from_file app)"; refused 'needed.*UNTRUSTED'
    ! grep -q 'UNTRUSTED.*needed' out.txt || fail "the signature comes first"
    wants 'needed: {ensure: present}' "$(from_file app)"; converges; come_from site app
}
with apk
