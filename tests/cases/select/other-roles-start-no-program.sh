# One of 100 converged roles is selected. Each other role has a package, a service, a guard and a health check.
# Right: ccm starts no program, also in a dry run, and reads each unselected role once for the check and once for the run. The report has nothing "not started".
need strace
for number in $(seq 99); do
    manifest "role$number.yaml" <<END
- package: [demo$number: {ensure: absent}]
- exec: [guarded: {command: /bin/false, unless: /bin/true, health_checks: [{command: /bin/true}]}]
- service: [demo$number: {ensure: running, subscribe: ["package#demo$number"]}]
END
done
echo same >/srv/web
manifest web.yaml <<<'- file: [/srv/web: {ensure: present, content: "same\n"}]'
{ seq -f '- apply: [role%g.yaml: {}]' 50; echo '- apply: [web.yaml: {}]'; seq -f '- apply: [role%g.yaml: {}]' 51 99; } | manifest
for flag in --noop --no-noop; do
    ends 0 strace -f -o trace.txt -e trace=execve,open,openat ccm apply m.yaml --select web.yaml --format report $flag
    [ "$(grep -c 'execve(' trace.txt)" = 1 ] || fail "a program has started: $(grep 'execve(' trace.txt | tail -n 1)"
    [ "$(grep -c 'role7\.yaml"' trace.txt)" = 2 ] || fail "an unselected role is not read exactly twice"
    grep -qE '[:,] 2 unchanged in ' out.txt || fail "wrong summary: $(cat out.txt)"
done
