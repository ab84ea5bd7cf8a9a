# A command mentions a reboot, or does one without `reboots: true`. Right: only the second kind gets the warning.
. "$LIB/slips.sh"
checks() { manifest <<<"- exec: [step: {provider: shell, command: $(jq -n --arg line "$1" '$line')}]"; ends 0 ccm check m.yaml; }
need jq
for command in "echo 'saved; reboot to finish'" 'true # later; reboot' "wall \"done && reboot soon\"" "last | grep -E 'a|reboot'" "grep -Ec 'reboot|shutdown' log"; do
    checks "$command"; lacks 'reboots: true'
done
for command in 'sync; reboot' 'true && sudo systemctl reboot' "sh -c 'sleep 1; /sbin/reboot'" '(sleep 1; shutdown -r now) &' "bash -c 'reboot'" \
    'setsid sh -c "sleep 2; reboot" &' 'su -c "sync && reboot"' $'cat <<E\nit\'s\nE\nreboot\necho \'x\''; do
    checks "$command"; has 'reboots: true'
done
