# Two machines have a role with a guarded command, which a dry run does not judge. One machine also lacks a file.
# Right: on a terminal, only that machine would change. Piped output and exit codes count both.
# Tier: slow
. "$LIB/ssh.sh"
need python3
terminals; target nas 2201; target gate 2202; installed
mkdir role; manifest role/manifest.yaml <<'END'
- exec: [/bin/echo: {alias: job, unless: /bin/true}]
- exec: [/bin/true: {refreshonly: true, subscribe: ["exec#job"]}]
END
manifest nas.yaml <<<'- apply: [role: {}]'
manifest gate.yaml <<<'- apply: [role: {}, files.yaml: {}]'
manifest files.yaml <<<'- file: [/srv/a: {ensure: present}]'
echo 'machines: {nas: {manifest: nas.yaml}, gate: {manifest: gate.yaml}}' >mesh.yaml
NO_COLOR=1 ends 2 /checkout/tests/cases/ssh/operator ccm mesh push --noop --detailed-exitcodes
says 'nas      may change    3 may change'; says 'gate     would change  2 would change, 3 may change'; says 'would change  apply#files.yaml'
exits 1 grep 'nas.*would change' out.txt || fail "nas would change"
ends 2 ccm mesh push --noop --detailed-exitcodes; says 'nas      would change'
