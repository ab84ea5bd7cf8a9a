# A strict site has a pointer of Git LFS for hardware that this machine lacks.
# Right: the check passes, and the run says nothing.
. "$LIB/locked.sh"
pointer tool; touch /srv/first
strict_site "file: [/srv/tool: {ensure: present, source: tool, control: {if: \"fileExists('/dev/md0')\"}}]"
ends 0 ccm check m.yaml
stable; lacks LFS

# A child that only predicts writes nothing either.
manifest role.yaml <<<'- file: [/srv/tool: {ensure: present, source: tool}]'
strict_site 'apply: [role.yaml: {noop: true}]'; applies
[ ! -e /srv/tool ] || fail "the pointer is written"

# An earlier command may fetch the content. If it does not, only the resource fails.
strict_site 'exec: [fetch: {command: "true"}]'; sed -i 's/^  strict/    - apply: [role.yaml: {}]\n&/' m.yaml
refuses 4 LFS
[ ! -e /srv/tool ] || fail "the pointer is written"
echo real >real; sed -i 's|"true"|cp /case/real /case/tool|' m.yaml
applies; has_text /srv/tool real
