# A command leaves a process in the background, which prints a line after ccm has ended.
# Right: that write does not end the process, and ccm leaves no process behind afterwards.
manifest <<'END'
- exec:
    - start: {provider: shell, command: "(until [ -e /case/go ]; do sleep 0.1; done; echo late && echo late >&2 && touch /case/done) &"}
END
applies; touch go
within 10 test -e 'done' || fail "the process has died of its output"
is_alone() { ! pgrep -r R,S -x cat >/dev/null; }
within 10 is_alone || fail "the reader of the output stays"
