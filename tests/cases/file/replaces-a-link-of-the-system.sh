# Writes /etc/default/locale, as on Debian 12. On Debian 13 it is a symlink, which each boot puts back: the setting is lost.
# Right: the run warns that it has replaced a symlink, and names `follow`.
echo LANG=C.UTF-8 >/etc/locale.conf; ln -sf ../locale.conf /etc/default/locale
is_quiet() { ! grep -i warn out.txt | grep -q symlink || fail "a needless warning"; }
manifest <<<'- file: [/etc/default/locale: {ensure: present, content: "LANG=C.UTF-8\n"}]'
stable; is_quiet
manifest <<<'- file: [/etc/default/locale: {ensure: present, content: "LANG=C\n", follow: true}]'
applies; is_quiet; has_text /etc/locale.conf LANG=C
manifest <<<'- file: [/etc/default/locale: {ensure: present, content: "LANG=de_DE.UTF-8\n"}]'
applies
grep -i warn out.txt | grep -q follow || fail "the symlink is replaced without a warning"
stable; is_quiet
