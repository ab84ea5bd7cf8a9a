# A server subscribes to its certificate and its key. The certificate is replaced, but `validate` refuses the new key.
# Right: the server is not restarted with a pair that does not match. The run that repairs the key restarts it, even if a download fails.
. "$LIB/slips.sh"
echo old >/etc/tls.crt; echo 'old key' >/etc/tls.key; echo ads >/etc/block; echo new >tls.crt; echo broken >tls.key
manifest <<'END'
- file:
    - /etc/tls.crt: {source: tls.crt}
    - /etc/tls.key: {source: tls.key, validate: grep -q key %}
    - /etc/block: {source: "http://127.0.0.1:8099/block"}
- exec:
    - touch /run/restarted: {refreshonly: true, subscribe: ["file#/etc/tls.crt", "file#/etc/tls.key", "file#/etc/block"]}
END
for run in first second; do
    ends 4 ccm apply m.yaml; warned 'postponed until file#/etc/tls.key'
    [ ! -e /run/restarted ] || fail "the $run run restarts with the new certificate and the old key"
done
echo 'old key' >tls.key; ends 4 ccm apply m.yaml; [ -e /run/restarted ] || fail "the restart is forgotten"
rm /run/restarted; ends 4 ccm apply m.yaml; [ ! -e /run/restarted ] || fail "the restart is repeated"

# The calls of a session follow the same rule.
mkdir session; export CCM_SESSION_STORE=$PWD/session
ends 0 ccm ensure file /etc/tls.crt --content newer
ends 4 ccm ensure file /etc/tls.key --content broken --validate 'grep -q key %'
ends 0 ccm ensure exec 'touch /run/restarted' --refresh-only --subscribe 'file#/etc/tls.*'; warned 'file#/etc/tls.key'
[ ! -e /run/restarted ] || fail "a session restarts with half the files"
