# The last flush of an agent's run fails.
# Right: its status says that the run has failed, and why.
. "$LIB/ext4.sh"
need strace
card; files 3 new | manifest
printf 'interval: 1h\nmanifests: [/case/m.yaml]\n' >agent.yaml
strace -f -o calls.txt -P /srv -e trace=fsync -e inject=fsync:error=EIO ccm agent --config /case/agent.yaml >agent.log 2>&1 &
has_failed() { exits 4 ccm agent --config /case/agent.yaml status --exit-code >status.txt 2>&1 && grep -q 'may not be on the disk' status.txt; }
within 20 has_failed 2>/dev/null || fail "the status is: $(cat status.txt)"
