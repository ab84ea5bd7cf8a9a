# An unsigned revision takes a machine down before it reports, and the earlier one is published again.
# Right: the report from before does not count, but a new one does.
. "$LIB/mesh.sh"; server
machines a; runs true; publish || fail "set-up: $(cat out.txt)"
reports a good
runs 'true 2'; publish || fail "set-up: $(cat out.txt)"
runs true; exits 1 publish --wait 1s && shows 'a silent' || fail "a dead machine is current"
reports a good
publish --wait 4m && status || fail "$(cat out.txt)"
