# A repository, its site and a role each have a .ccmignore; that of the role ends its lines with CR.
# Right: a folder, a named manifest and a bundle bring the same files, and the deepest pattern wins.
. "$LIB/ssh.sh"
target gate 2201; installed
mkdir -p repo/{.git,site/tls}; touch repo/site/tls/{ca.key,notes,a.pem,public.pem}
echo '*.yaml' >.ccmignore   # outside of the repository
echo /site/tls/notes >repo/.ccmignore; echo '*.pem' >repo/site/.ccmignore; printf '*.key\r!public.pem\r' >repo/site/tls/.ccmignore
manifest repo/site/tls/manifest.yaml <<<'- exec: [ls -A >/opt/received: {provider: shell, in_folder: true}]'
for name in manifest gate; do manifest repo/site/$name.yaml <<<'- apply: [tls: {}]'; done
brings() { rm -f /opt/received; applies "$@"; [ "$(xargs </opt/received)" = 'manifest.yaml public.pem' ] || fail "$* brings $(cat /opt/received)"; }
brings --host gate repo/site/manifest.yaml
brings --host gate repo/site/gate.yaml
ends 0 ccm bundle keygen -s sign.key -p sign.pub; ends 0 ccm bundle create repo/site -o site.ccm --key sign.key
brings site.ccm --key sign.pub
