# A site with a folder of CA certificates is packed on a Mac, whose tar adds ._NAME for each file.
# update-ca-certificates would put ._office.crt into the bundle, where OpenSSL then misses the real certificate.
# Right: the machine gets what the folder has, and the ._ files that the site names.
. "$LIB/packing.sh"
mkdir -p site/{ca,share,role}; echo certificate >site/ca/office.crt
manifest site/manifest.yaml <<'END'
- file:
    - /srv/ca: {ensure: directory, source: ca, recurse: true}
    - /srv/named: {ensure: present, source: "share/._my photo"}
- scaffold: [/srv/rendered: {ensure: present, source: ca}]
- exec: [cp -r ca /srv/copied: {in_folder: true}]
- apply: [role: {}]
END
manifest site/role/manifest.yaml <<<'- file: ["/srv/icon{{ Item }}": {each: [1], ensure: present, source: "._icon{{ Item }}"}]'
for file in site site/{manifest.yaml,ca,ca/office.crt,'share/my photo',role/icon1}; do apple_double "$file"; done
tar czf site.tgz ._site site
works site.tgz
for folder in /srv/{ca,rendered,copied}; do [ "$(ls -A $folder)" = office.crt ] || fail "$folder has $(ls -A $folder)"; done
cmp -s ._site /srv/named && cmp -s ._site /srv/icon1 || fail "a named file differs"
