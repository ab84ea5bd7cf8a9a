# A drop-in of sudo has a typo. visudo is that of sudo-rs.
# Right: it is not written.
. "$LIB/program.sh"
need visudo
# A stand-in for sudo-rs 0.2.15, where a missing include is an error of its line.
mv /usr/sbin/visudo /usr/sbin/visudo.real
program /usr/sbin/visudo <<'END'
for file; do :; done
grep -n '^@include' "$file" | while IFS=': ' read -r line _ path; do
    [ -e "$path" ] || { echo "$file:$line:2: syntax error: cannot open sudoers file '$path'" >&2; exit 1; }
done && exec /usr/sbin/visudo.real "$@"
END
manifest <<<'- file: [/etc/sudoers.d/site: {content: "daemon ALL=(ALL NOPASSWD: ALL\n", mode: "0440"}]'
refuses 4 'visudo rejects line 1'; [ ! -e /etc/sudoers.d/site ] || fail "it is written"
