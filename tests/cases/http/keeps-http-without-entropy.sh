# A board without getrandom and without entropy downloads over plain HTTP, which needs no random numbers.
# Right: ccm neither waits for them, nor mentions them.
. "$LIB/old-kernels.sh"
echo hello >motd; serve; no_entropy_yet
manifest <<'END'
- file:
    - /etc/motd: { source: "http://localhost:8080/motd" }
END
ends 0 $NO_GETRANDOM ccm apply m.yaml
grep -q hello /etc/motd || fail "nothing was downloaded"
! grep -iE 'random|entropy' out.txt || fail "a needless warning"
