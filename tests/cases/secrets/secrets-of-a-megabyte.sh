# The secrets of a site are 300 keys in the form of PEM, together 1 MB. This machine needs one of them.
# Right: the run takes at most 16 MiB. An error still hides a key that the run has not used.
# Tier: system
. "$LIB/load.sh"
{ printf 'data:\n  keys:\n'; for i in $(seq 300); do echo "    k$i: |"; head -c 2400 /dev/urandom | base64 -w 64 | sed 's/^/      /'; done; } >keys.yaml
chmod 600 keys.yaml
echo '- file: [/srv/key: {mode: "0600", content: "{{ Data.keys.k1 }}"}]' | manifest; sed -i '1a\  secrets: [keys.yaml]' m.yaml
small 'the run' ccm apply m.yaml
[ "$(head -1 /srv/key)" = "$(sed -n '4s/ //gp' keys.yaml)" ] || fail "the key is not written"
tail -1 keys.yaml >/srv/other
echo '    - exec: [cat /srv/other: {returns: [1]}]' >>m.yaml
ends 4 ccm apply m.yaml
grep -q REDACTED out.txt && ! grep -qF -- "$(tr -d ' ' </srv/other)" out.txt || fail "a key is shown"
verdict
