# A .ccmignore names .git itself, or has the line ends of Windows or an old Mac. A local run names a file that is never sent.
# Right: each works, and the named file gives no warning.
. "$LIB/packing.sh"
need git
mkdir site; echo private >site/nas.key
manifest site/manifest.yaml <<<'- file: [/srv/done: {ensure: present}]'
quietly git -C site init; quietly git -C site add .; quietly git -C site -c user.name=test -c user.email=test@example.org commit -m all
for rule in '!.git' '!/.git/'; do echo "$rule" >site/.ccmignore; packs; grep -qx .git/HEAD members.txt || fail "$rule is not obeyed"; done
for text in '# keys\r\n*.key\r\n' '# keys\r*.key\r' '# keys\r*.key\rnotes\n'; do
    printf "$text" >site/.ccmignore; packs; ! grep -q nas.key members.txt || fail "the key is packed with $text"
done
manifest site/manifest.yaml <<<'- file: [/srv/key: {ensure: present, source: nas.key}]'
applies site; grep -q private /srv/key && ! grep -q ccmignore out.txt || fail "the named file is held back"
