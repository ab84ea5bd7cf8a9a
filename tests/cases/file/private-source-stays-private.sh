# The user copies and renders private files without `mode`, and replaces symlinks to private files. The site also travels as a tarball.
# Right: no copy is more open than its source or the file that it replaces, and the diff shows no key.
mkdir -p site/tree site/copy; cd site || exit
echo BEGIN-KEY | tee key key.templ tree/key tree/private.sh >/dev/null; chmod 600 key key.templ tree/key; chmod 700 tree/private.sh
echo text | tee plain tree/plain tree/run tree/old.sh tree/linked copy/linked >/dev/null; chmod 755 tree/run
manifest manifest.yaml <<'END'
- file:
    - /srv/to/key: {source: key}
    - /srv/to/rendered: {content: "{{ template('key.templ') }}"}
    - /srv/to/joined: {content: "{{ file('plain') }}{{ file('key') }}"}
    - /srv/to/plain: {source: plain}
    - /srv/to/linked: {source: plain}
    - /srv/to/copy: {ensure: directory, source: copy, recurse: true}
- scaffold: [/srv/to/tree: {source: tree, post: [{old.sh: "chmod +x {}"}]}]
END
cd ..; tar czf site.tgz -C site .; install -m 640 -g daemon /dev/null /srv/hidden
for site in site/manifest.yaml site.tgz; do
    rm -rf /srv/to; mkdir -p /srv/to/{copy,tree}; install -m 600 /dev/null /srv/to/tree/old.sh
    for link in linked copy/linked tree/linked; do ln -s /srv/hidden /srv/to/$link; done
    applies --diff $site; grep -q BEGIN-KEY out.txt && fail "the diff shows the key"
    has_modes '600 600 600 644' /srv/to/{key,rendered,joined,plain}
    has_modes '600 700 644 755 711' /srv/to/tree/{key,private.sh,plain,run,old.sh}
    [ "$(stat -c %a%G /srv/to/{,copy/,tree/}linked | sort -u)" = 640daemon ] || fail "$(ls -l /srv/to/{,copy/,tree/}linked)"
    stable $site
done
ends 0 ccm ensure file /srv/single --source site/key; has_modes 600 /srv/single
# Under the umask 077, only the x of a template counts.
chmod -R go= site; rm -r /srv/to; mkdir /srv/to; applies site/manifest.yaml
has_modes '644 644 755' /srv/to/{key,tree/plain,tree/run}
