# Commands print too much or no text, are killed, or complain with a secret. Another one runs for a disk image.
# Right: no default hides the first three, the secret is not shown, and the last one sees only the image.
need busybox
content() { manifest <<<"- file: [/etc/value: {ensure: present, content: \"{{ $1 }}\"}]"; }
printf '\377' >/srv/binary
content "output('head -c 1048577 /dev/zero', 'x')"; refuses 4 '1 MiB'
content "output('cat /srv/binary', 'x')"; refuses 4 UTF-8
content "succeeds('kill -9 \$\$')"; refuses 4 signal
content "output(1)"; ends 1 ccm check m.yaml; grep -q 'm.yaml:3' out.txt || fail "no position: $(cat out.txt)"
install -m 600 /dev/stdin private.yaml <<<'data: {word: hunter2hunter2}'
content "output(['ls', Data.word])"; refuses 4 'ls exited' --debug --hiera private.yaml m.yaml
exits 1 grep hunter2 out.txt || fail "the secret is shown"

busybox_system image; mkdir image/{dev,proc,run,sys,tmp}; echo inside >image/etc/mark
content "output('echo \$(cat /etc/mark) \$PWD \$LANG \$OUTER')"
OUTER=1 applies --root image m.yaml; has_text image/etc/value 'inside / C'
