# Without `strict`, a list has a slip that looks like a name alone.
# Right: each is refused when the manifest is read. With `: {}`, odd names of packages work.
while read -r slip; do
    printf '%b\n' "- $slip" | manifest
    exits 1 ccm apply --noop m.yaml >out.txt 2>&1 && grep -q m.yaml: out.txt || fail "not refused: $slip"
done <<'END'
package: [telnet, ensure:absent]
package: [telnet, ensure: absent]
package: [telnet, absent]
package: [telnet]\n  ensure: absent
package:\n  - telnet\n      ensure:absent
package: [defaults, telnet]
package: [less, 1.10]
package: [less curl]
exec: [echo, date]
exec:\n  - touch /srv/a\n      creates:/srv/a
user: [web, sudo]
service: [cron, stopped]
file: [defaults: {ensure: absent}, /srv/a,b]
END
manifest <<<'- package: ["libc6:armhf": {}, 2048: {}]'; ends 0 ccm check m.yaml
