# An author from Ansible writes `force: false` to create a file only once. A user has since edited the file.
# Right: the run stops and names `replace: false`. With that, the user's text stays.
. "$LIB/first-change.sh"
echo 'edited by hand' >/srv/notes
site <<<'- file: [/srv/notes: {content: "empty\n", force: false}]'
stops 'replace: false'; has_text /srv/notes 'edited by hand'
sed -i 's/force: false/replace: false/' m.yaml; applies; has_text /srv/notes 'edited by hand'
