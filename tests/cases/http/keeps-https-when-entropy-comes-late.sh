# A board without getrandom gathers its entropy after 20 seconds.
# Right: the download waits for it, and then succeeds. It does not go ahead with weak keys.
# Tier: slow
. "$LIB/old-kernels.sh"
echo hello >motd; echo old >/etc/motd; serve; no_entropy_yet
manifest <<'END'
- file:
    - /etc/motd: { source: "https://localhost:8443/motd" }
END
$NO_GETRANDOM ccm apply m.yaml >out.txt 2>&1 & run=$!
sleep 20
grep -q old /etc/motd || fail "TLS has run without entropy"
entropy_arrives
wait $run || fail "exit $?: $(grep -im1 error out.txt)"
grep -q hello /etc/motd || fail "nothing was downloaded"
