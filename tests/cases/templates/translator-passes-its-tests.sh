# The user translates many kinds of Jinja with examples/from-ansible/j2jet.py.
# Right: ccm writes what Jinja2 does, or a note, a refusal or ccm names the difference.
[ -e /usr/lib/python3/dist-packages/jinja2/__init__.py ] || { echo "needs python3-jinja2"; exit 77; }
/usr/bin/python3 -B /checkout/examples/from-ansible/test_j2jet.py || fail "a test of the translator fails"
