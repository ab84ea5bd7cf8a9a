# Secrets come from a pipe, beside a file of data, and a fact has characters that a shell would act on.
# Right: all arrive as they are. The secret is in no command line, no output, and no other file of the target.
# Tier: slow
. "$LIB/ssh.sh"
target gate 2201
on gate touch /srv/began
echo 'data: {site: berlin}' >site.yaml
manifest <<'EOF'
- file: [/srv/key: {ensure: present, mode: "0600", content: "{{ Data.site }} {{ Data.psk }} {{ Facts.note }}"}]
EOF
note='it'\''s $(>/srv/ran); `>/srv/ran` "x"'
# The target is a copy of this machine, whose temporary files may hold a checkout with this case.
secret=psk-$(cat /proc/sys/kernel/random/uuid)
echo "data: {psk: $secret}" | ccm apply --host gate --diff --fact "note=$note" --hiera site.yaml --hiera - m.yaml >out.txt 2>&1 || fail "apply exits $?: $(tail -1 out.txt)"
[ "$(on gate cat /srv/key)" = "berlin $secret $note" ] || fail "the target has: $(on gate cat /srv/key)"
on gate test ! -e /srv/ran || fail "the fact was run as a command"
exits 1 grep -q "$secret" out.txt /opt/log/gate || fail "the secret is in the output or in a command line"
found=$(on gate find /srv /tmp /run /var -type f -cnewer /srv/began -exec grep -ls "$secret" {} +)
[ "$found" = /srv/key ] || fail "the files of the target with the secret: $found"
refuses 1 ProxyCommand '--host=-oProxyCommand=touch /srv/ran' m.yaml
[ ! -e /srv/ran ] || fail "a host name was taken for an option of ssh"
