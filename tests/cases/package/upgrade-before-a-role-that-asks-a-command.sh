# A board is upgraded first. A later role needs a command's output, which only the run makes possible.
# Right: the upgrade waits, with a warning, only if that role could hold a package.
# Tier: slow
. "$LIB/apt.sh"
empty_apt; deb main app 1; quietly dpkg -i /srv/main/app_1_all.deb; deb main app 2; publish main
manifest <<'END'
- package: ["*": {ensure: latest}]
- file: [/srv/id: {content: disk}]
- apply: [role.yaml: {}]
END
asks="- file: [\"/srv/{{ output('cat /srv/id') }}\": {content: a}]"
printf '%s\n' "$asks" '- package: [app: {ensure: "1"}]' | manifest role.yaml
applies; grep -q 'no other package is upgraded' out.txt && installed app 1 || fail "not held: $(cat out.txt)"
rm /srv/id; manifest role.yaml <<<"$asks"
applies; installed app 2 || fail "not upgraded: $(cat out.txt)"
