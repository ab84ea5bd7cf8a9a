# The user changes a role, and tries it alone. The whole site then has nothing to change. Later the site drops the role.
# Right: the role's sudo rule is retired. Nobody has edited it.
. "$LIB/retire.sh"
mkdir -p roles/guest /etc/sudoers.d
rule() { manifest roles/guest/manifest.yaml <<<"- file: [/etc/sudoers.d/guest: {mode: '0440', content: \"nobody ALL=(root) NOPASSWD: $1\\n\"}]"; }
rule /bin/true; revision_with '- apply: [roles/guest: {}]'; applies
rule ALL; applies roles/guest/manifest.yaml; stable
revision_with; applies; gone /etc/sudoers.d/guest
