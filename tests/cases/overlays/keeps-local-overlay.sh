# A local run copies links and special modes. It also reads a role and a source through links that leave its folder.
# Right: all of that works.
. "$LIB/overlay.sh"
with_links; mkdir -m 1777 site/overlay/spool; mkdir -m 2775 site/overlay/team; install -m 4755 /dev/null site/overlay/ping
mkdir -p common/base; echo shared >common/motd; ln -s ../common/base site/base; ln -s /case/common/motd site/motd
manifest common/base/manifest.yaml <<<'- file: [/etc/role: {content: x}]'
also 'apply: [base: {}]' 'file: [/etc/mark: {source: motd}]'
applies site; same_tree; has_text /etc/role x; has_text /etc/mark shared
