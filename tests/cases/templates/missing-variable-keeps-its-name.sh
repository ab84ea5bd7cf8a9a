# A file's content reads a variable that is not set, by the short path `env`.
# Right: the error names that path.
manifest <<<"- file: [/srv/a: {ensure: present, content: \"{{ lookup('env.NO') }}\"}]"
refuses 4 env.NO
exits 1 grep REDACTED out.txt || fail "the path is hidden"
