# The common write has its effect, but the flush of the directory fails.
# Right: the entries that were written fail, what requires them is skipped, and a template still warns.
need strace
mkdir -p /srv/w; echo kept=1 >/srv/w/f; printf 'kept=1{{ Data.gone == 1 ? "0" : "" }}' >kept.templ
manifest <<'END'
- line: {name: a, path: /srv/w/f, line: a=1}
- line: {name: kept, path: /srv/w/f, line: "{{ template('kept.templ') }}", require: [line#a]}
- line: {name: b, path: /srv/w/f, line: b=1, require: [line#a]}
- exec: {name: touch /srv/ran, require: [line#kept]}
END
ends 4 strace -o /dev/null -f -P /srv/w -e inject=fsync:error=EIO:when=1 ccm apply --format report m.yaml
for line in '^failed +line#a ' '^skipped +line#kept ' '^failed +line#b ' 'Data.gone'; do
    grep -qE "$line" out.txt || fail "no '$line' in: $(cat out.txt)"
done
[ ! -e /srv/ran ] || fail "a command has run without its requirement"
