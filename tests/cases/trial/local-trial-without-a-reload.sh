# A local trial shuts root out in a file of sshd, and nothing reloads sshd. A new login would confirm what was never tried.
# Right: the trial is refused, or undone if only a command writes the file. --allow-irreversible accepts it with a warning.
. "$LIB/local-sshd.sh"
need systemctl; server; file=/etc/ssh/sshd_config.d/a.conf
manifest <<<"- exec: [a: {provider: shell, command: echo PermitRootLogin no >$file, undo: 'true'}]"
refuses 4 'nothing reloads' --confirm-within 10m m.yaml; [ ! -e $file ] || fail "the command's file stays"
manifest <<<"- file: [$file: {content: PermitRootLogin no}]"
refuses 1 'nothing reloads' --confirm-within 10m m.yaml; [ ! -e $file ] || fail "the file is written"
applies --confirm-within 10m --allow-irreversible m.yaml; grep -q 'WARN.*nothing reloads' out.txt && [ -e $file ] || fail "no warning"
