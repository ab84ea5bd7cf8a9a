# A run creates a file, and is killed during a command. The next revision has neither.
# Right: the record was saved before the command, so the file goes.
. "$LIB/retire.sh"
revision <<END
$(files early)
- exec: ["kill -KILL \$PPID": {provider: shell}]
END
ends 137 ccm apply m.yaml; there /srv/early
revision <<<"$(files other)"; applies; gone /srv/early
