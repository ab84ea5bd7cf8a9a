# A later role adds to a folder. One command joins that folder, the next stops a program, and one with `unless` starts it.
# Right: the program runs after each run.
mkdir app camera; touch /run/app.up
manifest app/manifest.yaml <<'END'
- file: [/etc/app.d/10-base: {content: "base\n", parents: true}]
- exec:
    - join: {command: sh -c "cat /etc/app.d/* >/etc/app.conf", refreshonly: true, subscribe: ["file#/etc/app.d/*"]}
    - stop: {command: rm -f /run/app.up, refreshonly: true, subscribe: ["exec#join"]}
    - start: {command: touch /run/app.up, unless: test -e /run/app.up}
END
manifest camera/manifest.yaml <<<'- file: [/etc/app.d/20-camera: {content: "camera\n"}]'
manifest <<<'- apply: [app: {}, camera: {}]'; applies
[ -e /run/app.up ] || fail "exit 0, and the program is down"
applies; [ -e /run/app.up ] || fail "down after run 2"; stable
