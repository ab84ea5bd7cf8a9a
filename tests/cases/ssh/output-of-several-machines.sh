# Of three machines, one would change, one fails with a secret in its error, and one is switched off.
# Right: at 80 columns the diff has no prefix, and the table has counts and reasons. A pipe and JSON get neither.
. "$LIB/ssh.sh"
need script jq
terminals; target gate 2201; target nas 2202; installed
printf 'Host off\n  HostName 127.0.0.1\n  Port 2203\n' >>~/.ssh/config
ciphers='Ciphers chacha20-poly1305@openssh.com,aes256-gcm@openssh.com,aes128-ctr,aes256-ctr'
on gate sh -c 'echo Port 22 >/srv/config; touch /srv/hunter2 /srv/key'
on nas sh -c "echo $ciphers >/srv/config"
echo 'data: {key: hunter2}' >private.yaml; chmod 600 private.yaml
manifest <<END
- file: [/srv/config: {ensure: present, content: "$ciphers\n"}]
- file: [/srv/key: {ensure: present, source: "/srv/{{ Data.key }}"}]
END
run='ccm apply --noop --diff --hiera private.yaml --jobs 1 --host gate --host nas --host off m.yaml'
# on_terminal COMMAND: the screen is in out.txt. A dumb terminal gets no colours and no status line.
on_terminal() { ends 4 env COLUMNS=80 TERM=dumb script -qec "$1" /dev/null; sed -i 's/\r$//' out.txt; }
# shows RANGE <<END: these lines of the output must be exactly that text.
shows() { sed -n "$1p" out.txt >part.txt; has_text part.txt "$(cat)"; }

on_terminal "$run"
shows 1,7 <<'END'
gate: would change  file#/srv/config  content
--- /srv/config
+++ /srv/config (new)
@@ -1,1 +1,1 @@
-Port 22
+Ciphers chacha20-poly1305@openssh.com,aes256-gcm@openssh.com,aes128-ctr,aes256
  ... -ctr
END
shows '/^MACHINE/,$' <<'END'
MACHINE  RESULT
gate     would change  1 would change, 1 unchanged
nas      failed        file#/srv/key: source /srv/REDACTED does not exist
                       (m.yaml:4:50)
off      not reached   ssh: connect to host 127.0.0.1 port 2203: Connection
                       refused
END
[ "$(wc -L <out.txt)" -lt 80 ] || fail "a line is too long: $(cat out.txt)"

ends 4 sh -c "$run"
shows '/^gate: --- /,/Ciphers/' <<END
gate: --- /srv/config
gate: +++ /srv/config (new)
gate: @@ -1,1 +1,1 @@
gate: -Port 22
gate: +$ciphers
END
shows '/^MACHINE/,$' <<'END'
MACHINE  RESULT
gate     would change
nas      failed
off      not reached
END

on_terminal "$run --format json 2>errors.txt"
jq -se 'all(.host)' out.txt >/dev/null || fail "not only events: $(cat out.txt)"
shows '/"result"/' <<'END'
{"host":"gate","result":"would change"}
{"host":"nas","result":"failed"}
{"host":"off","result":"not reached"}
END
