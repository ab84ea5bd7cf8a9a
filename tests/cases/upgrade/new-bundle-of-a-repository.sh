# This ccm bundles one machine of a repository, for a machine that still has the released ccm.
# Right: the release finds the role and the shared data, and keeps private modes and empty directories.
# Tier: system
released=${released:-ccm-released}
need $released
umask 022; mkdir -p roles/web/tls/empty; install -m 600 /dev/null roles/web/tls/key
echo 'data: {port: 8080}' >shared.yaml
echo 'ccm: {strict: true, shared_data: [shared.yaml], resources: [apply: {name: roles/web}]}' >nas.yaml
manifest roles/web/manifest.yaml <<'END'
- file: [/srv/tls: {ensure: directory, source: tls, recurse: true}, /srv/web: {ensure: present, content: "port {{ Data.port }}"}]
END
quietly ccm bundle keygen -s key -p key.pub
ends 0 ccm bundle create nas.yaml -o nas.ccm --key key
rm -r roles shared.yaml nas.yaml
ends 0 $released apply nas.ccm --key key.pub
has_text /srv/web 'port 8080'; has_modes '600 755' /srv/tls/{key,empty}
stable nas.ccm --key key.pub
