. "$LIB/program.sh"
# visudo_rs: `visudo` is that of sudo-rs. Where that is not installed, it is a stand-in for 0.2.15, in which a missing include is an error of its line.
visudo_rs() {
    need visudo; mv /usr/sbin/visudo /usr/sbin/visudo.real
    if command -v visudo-rs >/dev/null; then ln -s "$(command -v visudo-rs)" /usr/sbin/visudo; return; fi
    program /usr/sbin/visudo <<'END'
for file; do :; done
grep -n '^@include' "$file" | while IFS=': ' read -r line _ path; do
    [ -e "$path" ] || { echo "$file:$line:2: syntax error: cannot open sudoers file '$path'" >&2; exit 1; }
done && exec /usr/sbin/visudo.real "$@"
END
}
