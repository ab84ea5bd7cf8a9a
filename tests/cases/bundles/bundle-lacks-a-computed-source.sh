# A machine's manifest computes paths without a leading folder, as in a loop with `source: "{{ Item.src }}"`.
# Right: `bundle create` warns once of each file, folder and role that the bundle lacks, also with `strict`, and packs no more.
quietly ccm bundle keygen -s key -p key.pub
# lacks SITE PATH...: exactly these paths are reported.
lacks() {
    ends 0 ccm bundle create "$1" -o nas.ccm --key key --node nas
    grep -i warn out.txt | grep -o '[^ "]* would not be sent' | cut -d' ' -f1 | sort | xargs >lacking.txt
    has_text lacking.txt "${*:2}"
}
mkdir -p f/{copy,scaffold} roles/{param,web} other site
touch f/{data,else,item,nas,param,printf,read,t.templ,copy/a,copy/b,scaffold/a} roles/web/page other/a
manifest roles/web/manifest.yaml <<<'- file: [/srv/web: {ensure: present, source: page}]'
manifest roles/param/manifest.yaml <<<'- file: [/srv/param: {ensure: present, source: "{{ Data.from }}"}]'
manifest nas.yaml <<'END'
- file:
  - "{{ Item.dest }}": {ensure: present, source: "{{ Item.src }}", each: [{src: f/item, dest: /srv/item}]}
  - /srv/data: {ensure: present, source: "{{ Data.src }}"}
  - /srv/printf: {ensure: present, source: "{{ printf('%s/%s', 'f', 'printf') }}"}
  - /srv/nas: {ensure: present, source: "{{ Facts.host.info.hostname == 'nas' ? 'f/nas' : 'f/else' }}"}
  - /srv/read: {ensure: present, content: "{{ file(Item) }}", each: [f/read]}
  - /srv/template: {ensure: present, content: "{{ template(Item) }}", each: [f/t.templ]}
  - /srv/a: {ensure: present, source: f/copy/a}
  - /srv/copy: {ensure: directory, recurse: true, source: "{{ Item }}", each: [f/copy]}
- scaffold: [/srv/scaffold: {ensure: present, source: "{{ Item }}", each: [f/scaffold]}]
- apply: [roles/param: {data: {from: ../../f/param}}, "{{ Item }}": {each: [roles/web]}]
END
printf '  strict: true\ndata: {src: f/data}\n' >>nas.yaml
ends 0 ccm check nas.yaml
lacks nas.yaml f/{copy,data,item,nas,param,printf,read,scaffold,t.templ} roles/web
[ "$(tar tf nas.ccm | grep -o 'f/.*[^/]$')" = f/copy/a ] || fail "packed: $(tar tf nas.ccm)"

echo 'ccm: {resources_jet_file: list.jet}' >jet.yaml
echo '- file: [/srv/a: {ensure: present, source: "[[ if false ]]other/a[[ else ]]f/else[[ end ]]"}]' >list.jet
lacks jet.yaml f/else

touch site/{ignored,own}; echo ignored >site/.ccmignore
manifest site/manifest.yaml <<<'- file: ["/srv/{{ len(Item) }}": {ensure: present, source: "{{ Item }}", each: [own, ignored, ../f/item]}]'
lacks site f/item site/ignored
