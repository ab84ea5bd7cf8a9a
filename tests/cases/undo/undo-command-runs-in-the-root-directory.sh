# A command builds in a temporary folder, and its `undo` removes what it has made there. The folder is gone before the undo, as after a reboot.
# Right: the undo does not remove the folder of that name in /.
# Tier: slow
mkdir -p /tmp/build /data; echo orders >/data/db
manifest <<<'- exec: [build: {command: mkdir data, cwd: /tmp/build, undo: rm -rf data}]'
applies --undoable m.yaml
rm -r /tmp/build
ends 0 ccm undo
[ -e /data/db ] || fail "the undo has removed /data"
grep -q '/tmp/build no longer exists' out.txt || fail "no warning: $(cat out.txt)"

# A tarball with a refresh, and a command of another user that looks above its directory.
mkdir site /tmp/data; echo old >/srv/conf; install -d -o nobody /tmp/data/x /srv/build
manifest site/manifest.yaml <<'END'
- file: [/srv/conf: {ensure: present, content: new}]
- exec:
    - rm -rf data; cat /srv/conf >/srv/loaded: {provider: shell, refreshonly: true, subscribe: ["file#/srv/conf"]}
    - "true": {provider: shell, user: nobody, cwd: /srv/build, undo: 'touch "$PWD/own" && rm -rf ../data/x'}
END
tar czf site.tgz -C site .; applies --undoable site.tgz; rmdir /srv/build
ends 0 ccm undo
[ -e /data/db ] && [ -e /tmp/data/x ] || fail "the undo of a tarball has removed other files"
exits 1 grep ccm-unpacked out.txt || fail "a warning about a folder that the refresh does not use"
grep -q old /srv/loaded || fail "the refresh was not repeated"
[ -z "$(find /tmp -name 'ccm-undo-*')" ] || fail "a temporary directory stays"

need busybox
busybox_system disk; mkdir disk/data
manifest site/manifest.yaml <<<'- exec: ["true": {in_folder: true, undo: rm -rf data}]'
applies --root disk --undoable site
ends 0 ccm undo --root disk
[ -e disk/data ] && grep -q 'no longer exists' out.txt || fail "with --root: $(cat out.txt)"
