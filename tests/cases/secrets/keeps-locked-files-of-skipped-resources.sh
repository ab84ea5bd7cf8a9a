# A strict site has a pointer of Git LFS for hardware that this machine lacks.
# Right: the check passes, and the run says nothing.
. "$LIB/locked.sh"
pointer tool; touch /srv/first
strict_site "file: [/srv/tool: {ensure: present, source: tool, control: {if: \"fileExists('/dev/md0')\"}}]"
ends 0 ccm check m.yaml
stable; lacks LFS
