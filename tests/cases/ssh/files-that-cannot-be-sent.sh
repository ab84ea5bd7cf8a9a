# A manifest names a file that is missing, ignored or behind a link out of the site, or needs a folder that is sent only in part.
# Right: a literal path is refused before the login, and no purge or undo relies on files that the target lacks.
# Tier: slow
. "$LIB/ssh.sh"
target gate 2201; installed
mkdir files; touch files/{a,b,x.key}; ln -s "$PWD/files" link; ln -s files/x.key key; echo '*.key' >.ccmignore
for path in files/gone files/x.key link/a key 'link/{{ Facts.x }}'; do
    manifest <<<"- file: [/srv/a: {ensure: present, source: '$path'}]"; refuses 1 "cannot send $path" --host gate m.yaml
done
manifest <<<"- file: [/srv/a: {ensure: present, content: \"{{ template('gone.templ') }}\"}]"; refuses 1 'cannot send gone.templ' --host gate m.yaml
manifest <<<'- apply: [files: {}]'; refuses 1 'cannot send files/manifest.yaml' --host gate m.yaml
manifest <<<'- exec: [make: {in_folder: true}]'; refuses 1 'needs the whole folder' --host gate m.yaml
manifest files/manifest.yaml <<<'- exec: [/bin/true: {}]'; echo b | iconv -t UTF-16 >files/.ccmignore
refuses 1 'is not UTF-8' --host gate files; rm files/.ccmignore
[ "$(logins gate)" = 0 ] || fail "ccm has logged in"

manifest <<'END'
- file: [/srv/a: {ensure: present, source: files/a, control: {unless: "fileExists(Facts.x + '.off')"}}]
- file: [/srv/tree: {ensure: directory, source: "{{ Facts.x }}", recurse: true, purge: true}]
END
on gate install -D /dev/null /srv/tree/b
for folder in files . ..; do refuses 4 'only a part of' --fact x=$folder --host gate m.yaml; done
says 'fileExists finds no file'
on gate test -e /srv/tree/b || fail "the purge has removed a file"

printf '#!/bin/sh\n' >files/back; chmod +x files/back
manifest <<<'- exec: [/bin/true: {undo: ./files/back}]'
refuses 1 'is not kept' --host gate --confirm-within 10m m.yaml
