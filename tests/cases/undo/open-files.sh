# A command changes files below /etc that a process has open, from before the run or only afterwards.
# Right: those open for writing stay, and are named. A file that is only read, that a resource has written, or that a login needs comes back.
need systemctl
echo old | tee /etc/{early,late,read,managed,hosts.deny}
manifest <<'END'
- exec: [edit: {provider: shell, cwd: /etc, command: echo new | tee early late read managed hosts.deny, undo: "true"}]
- file: [/etc/managed: {ensure: present, content: newer}]
END
exec 3>>/etc/early 4</etc/read 5>>/etc/hosts.deny
applies --confirm-within 10m m.yaml
exec 3>&- 6>>/etc/late 7>>/etc/managed
ends 0 ccm undo
[ "$(cat /etc/{early,late,read,managed,hosts.deny} | xargs)" = 'new new old old old' ] || fail "$(head /etc/{early,late,read,managed,hosts.deny})"
ends 0 ccm history 1
[ "$(grep -cE '/etc/(early|late) .*open for writing' out.txt)" = 2 ] || fail "not named: $(cat out.txt)"
