# A new block with `replace: false` has a template, whose value the user has forgotten to give.
# Right: the resource fails, and the file stays.
echo other >/srv/app.conf; echo 'token {{ Data.token }}' >token.templ
manifest <<<"- file: [/srv/app.conf: {ensure: present, into: block, replace: false, content: \"{{ template('token.templ') }}\"}]"
refuses 4 Data.token
echo '  strict: true' >>m.yaml; refuses 1 Data.token
has_text /srv/app.conf other
