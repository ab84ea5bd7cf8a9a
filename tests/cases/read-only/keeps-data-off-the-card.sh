# On a diskless Alpine, the site makes a folder that a daemon fills, and writes a token that lbu is told to leave out.
# Right: the commit saves neither.
. "$LIB/alpine.sh"
diskless; echo -usr/local/token >/etc/apk/protected_paths.d/lbu.list
with_commit <<'END'
- file: [/usr/local/spool: {ensure: directory}, /usr/local/token: {content: x, mode: "0600"}]
- exec: [touch /usr/local/spool/recording: {}]
END
! grep -E '^usr/local/(token|spool/)' /run/saved || fail "that is on the card"
