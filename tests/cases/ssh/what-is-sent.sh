# A folder with data, .env and ignored files in it; a single manifest; a tarball; a pipe.
# Right: the target gets the site and nothing else, keeps its modes, and names it as the sender does.
# Tier: slow
. "$LIB/ssh.sh"
target gate 2201; installed
mkdir -p site/tree site/.git; cd site || exit
echo s3cret >tree/key; chmod 600 tree/key; echo notes.txt >.ccmignore; touch notes.txt .git/HEAD .hiera
(umask 077; echo 'WORD=fr0m-env' >.env; echo 'data: {psk: fr0m-data}' >data.yaml)
manifest manifest.yaml <<'END'
- file:
    - /srv/tree: {ensure: directory, source: tree, recurse: true}
    - /srv/both: {ensure: present, mode: "0644", content: "{{ Environ.WORD }} {{ Data.psk }}"}
- exec: [list: {command: "/bin/sh -c '/bin/ls -A >/srv/list; /bin/cat /proc/[0-9]*/cmdline >/srv/lines; true'", creates: /srv/list, undo: /bin/true}]
END
ccm apply --host gate --undoable --diff --hiera data.yaml . >../out.txt 2>&1 || fail "apply exits $?: $(grep -i error ../out.txt)"
cd ..
[ "$(on gate cat /srv/both)" = "fr0m-env fr0m-data" ] || fail "the target has: $(on gate cat /srv/both)"
exits 1 grep -q fr0m out.txt || fail "private data is shown"
[ "$(on gate cat /srv/list | xargs)" = "manifest.yaml tree" ] || fail "it was sent: $(on gate cat /srv/list)"
[ "$(on gate stat -c %a /srv/tree/key)" = 600 ] || fail "a private file has become public"
exits 1 on gate grep -q fr0m /srv/lines || fail "data is in a command line"
no_sites gate || fail "the site stays: $(sites gate)"
ends 0 ccm history --host gate; says " ssh:/case/site/manifest.yaml"
ends 0 ccm undo --host gate; on gate test ! -e /srv/both || fail "undo --host has done nothing"

manifest site/other.yaml <<<'- file: [/srv/other: {ensure: present, source: tree/key}]'
applies --host gate site/other.yaml; on gate test -s /srv/other || fail "the source of a single manifest was not sent"
manifest site/manifest.yaml <<<'- file: [/srv/x: {ensure: present, contnt: x}]'
refuses 1 ' site/manifest.yaml:3:' --host gate site
manifest site/manifest.yaml <<<'- file: [/srv/key: {ensure: present, source: tree/key}]'
tar czf site.tgz -C site manifest.yaml tree
ends 2 ccm apply --host gate --detailed-exitcodes - <site.tgz
[ "$(on gate cat /srv/key)" = s3cret ] || fail "the tarball was not applied"
mkfifo site/pipe; one_line 1 'site/pipe is not a regular file' --host gate site
[ -z "$(copies gate)" ] || fail "ccm was sent although the target has the same version"
