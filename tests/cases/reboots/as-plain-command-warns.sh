# An Ansible handler becomes a refresh of `reboot -f`. That never returns, so the refresh stays due, and the agent reboots for ever.
# Right: a plain warning names the property `reboots`.
. "$LIB/boots.sh"
strict <<'M'
- file: [/srv/config.txt: {ensure: present, content: "gpu_mem=16\n"}]
- exec: [reboot -f: {refreshonly: true, subscribe: ["file#/srv/config.txt"]}]
M
ends 0 ccm check m.yaml
grep -qF 'reboots: true' out.txt || fail "no warning"
