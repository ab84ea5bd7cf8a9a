# `post` only formats a file with a secret. A `file`, or the user, gives that file another mode.
# Right: the mode stays, and no run reports a change. A secret that the user has opened gets a warning.
. "$LIB/secret-data.sh"
mkdir templates; echo 'pw=[[ Data.password ]]' | tee templates/a templates/b >/dev/null
with_secrets <<'END'
- scaffold: [/srv/app: {source: templates, post: ['*': 'sed -i s/pw/key/']}]
- file: [/srv/app/a: {ensure: present, mode: "0640"}]
END
applies; stable --noop m.yaml; stable; has_modes '640 600' /srv/app/{a,b}
chmod 644 /srv/app/b
for flag in --diff --diff --noop; do
    stable $flag m.yaml; grep -q 'everybody can read the secret in /srv/app/b' out.txt || fail "no warning: $(cat out.txt)"
done
chmod 600 /srv/app/b; stable; grep -q everybody out.txt && fail "a warning: $(cat out.txt)"
# A command that replaces its copy under a wide umask opens nothing.
with_secrets <<<'- scaffold: [/srv/new: {source: templates, post: [a: sh -c "sort $0 >$0.new && mv $0.new $0", b: sh -c "sort $0 >$0.new && mv $0.new $0 && chmod +x $0"]}]'
(umask 002; applies) || exit; has_modes '600 700' /srv/new/{a,b}
