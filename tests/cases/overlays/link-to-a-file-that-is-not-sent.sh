# `fileExists` tests a symlink whose target stays on the laptop: it is ignored, or outside the role that is sent.
# Right: the answer is never a silent `false`.
. "$LIB/overlay.sh"
mkdir -p site/{common,role/hosts}; echo a >site/common/a.conf; ln -s ../../common/a.conf site/role/hosts/a.conf
manifest site/role/manifest.yaml <<<"- file: [/srv/a: {content: \"{{ fileExists('hosts/' + 'a.conf') }}\"}]"
TOP=site/lone.yaml; manifest $TOP <<<'- apply: [role: {}]'
for road in bundle ssh; do ends 4 send $road; says 'hosts/a.conf leads to a file that was not sent'; done
TOP=; echo common >site/.ccmignore; also "file: [/srv/a: {content: \"{{ fileExists('role/hosts/a.conf') }}\"}]"
for road in bundle ssh; do ends 1 send $road; says 'common is listed in .ccmignore'; done
[ ! -e /srv/a ] || fail "an answer is written"
