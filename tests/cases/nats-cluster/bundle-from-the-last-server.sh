# Two of three servers are down, so the third has neither peers nor a quorum.
# Right: a machine can still fetch its small bundle from it.
# Tier: slow
. "$LIB/nats-cluster.sh"
mkdir -p /etc/choria/ccm/keys; quietly ccm bundle keygen -s fleet.key -p /etc/choria/ccm/keys/fleet.pub
mesh 1; says one; ends 0 ccm mesh publish FLEET --key fleet.key --replicas 3

# reports NUMBER PAGE FILTER: what that server's monitor says.
reports() { curl -sf "127.0.0.1:822$1/$2" | jq -e "$3"; }
STREAM='.account_details[].stream_detail[] | select(.name == "OBJ_FLEET")'
answers_reads() {
    [ "$(for n in 1 2 3; do reports $n 'jsz?streams=true' "$STREAM | .state.last_seq"; done | uniq -c | awk '{ print $1 }')" = 3 ] &&
        reports 1 'subsz?subs=true' 'any(.subscriptions_list[]; .subject == "$JS.API.DIRECT.GET.OBJ_FLEET")' >/dev/null
}
is_alone() {
    reports 1 routez '.num_routes == 0' && reports 1 'jsz?streams=true' "[.meta_cluster, ($STREAM | .cluster) | .leader] == [null, null]"
}
within 60 answers_reads || fail "setup: the first server has no current replica"
kill "${servers[2]}" "${servers[3]}"
within 90 is_alone >/dev/null || fail "setup: the first server still has a peer or a leader"
applies obj://FLEET/m1.ccm --node m1; has_text /srv/motd one
