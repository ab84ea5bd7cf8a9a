# A board without a disk downloads a file over HTTPS soon after its boot. Its kernel has not gathered entropy yet.
# Right: within 15 seconds, ccm says that it waits for random numbers.
. "$LIB/old-kernels.sh"
echo hello >motd; serve; no_entropy_yet
manifest <<'END'
- file:
    - /etc/motd: { source: "https://localhost:8443/motd" }
END
$NO_GETRANDOM ccm apply m.yaml >out.txt 2>&1 &
within 15 grep -qiE 'random|entropy' out.txt || fail "no reason after 15 s: $(tail -1 out.txt)"
