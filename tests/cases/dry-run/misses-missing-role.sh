# After a package, the user misspells a role, a template or a folder of templates.
# Right: a missing source stops the dry run, and the others fail their resource. A file that the package may bring is still excused.
need apt-get
after_package() { printf -- '- package: {name: cowsay-off, ensure: present}\n- %s\n' "$1" | manifest; }
for row in '4 apply: {name: roles/wbe.yaml}' '1 scaffold: {name: /srv/a, ensure: present, source: tmplates}' \
    '1 archive: {name: /srv/a.tar, ensure: present, url: ap.tar, owner: root, group: root}' \
    "4 file: {name: /srv/a, ensure: present, content: \"{{ template('ap.tmpl') }}\"}"; do
  after_package "${row#* }"
  for path in m.yaml "$PWD/m.yaml"; do
    ccm apply --noop "$path" >out.txt 2>&1; [ $? = "${row%% *}" ] || fail "$row: $(head -3 out.txt)"
  done
done
after_package 'file: {name: /srv/a, ensure: present, source: /usr/share/cowsay/a.cow}'
applies --noop m.yaml
