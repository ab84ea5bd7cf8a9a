# A template uses `quote` in a list of Compose's variables, where quotes become a part of the value.
# Right: as in Ansible, only a word that needs quotes gets them.
[ -e /usr/lib/python3/dist-packages/jinja2/__init__.py ] || { echo "needs python3-jinja2"; exit 77; }
. "$LIB/strict.sh"
echo '- ROOM={{ simple | quote }} {{ spaced | quote }} {{ blank | quote }} {{ port | quote }} {{ (simple ~ ";x") | quote }}.' >a.j2
/usr/bin/python3 -B /checkout/examples/from-ansible/j2jet.py a.j2 >a.jet 2>notes.txt || fail "not translated: $(cat notes.txt)"
exits 1 grep boolean notes.txt || fail "a note on booleans buries the others"
strict 'data: {simple: Hall-2/a.b, spaced: a b, blank: "", port: 80}' <<<"- file: [/srv/out: {content: \"{{ jet('a.jet') }}\"}]"
applies; has_text /srv/out "- ROOM=Hall-2/a.b 'a b' '' 80 'Hall-2/a.b;x'."
