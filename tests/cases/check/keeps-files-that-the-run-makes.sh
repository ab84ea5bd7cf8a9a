# A command builds a source beside the manifest. Another file exists only while a command runs.
# Right: the run succeeds, although the source is missing at its start.
. "$LIB/first-change.sh"
site <<'END'
- exec: [build: {command: "echo built >report", provider: shell, cwd: /case}]
- file: [/srv/report: {source: report}, /srv/policy: {content: "exit 101"}]
- exec: [install: {command: cp /srv/policy /srv/seen}]
- file: [/srv/policy: {ensure: absent}]
END
applies; has_text /srv/report built; has_text /srv/seen 'exit 101'; [ ! -e /srv/policy ] || fail "the policy stays"
