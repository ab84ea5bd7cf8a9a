# A command has a token in its name, and subscribes to a file.
# Right: the state directory does not have the token. Unlike a path, a command line is nowhere else on the disk.
. "$LIB/retire.sh"
(umask 077; echo 'data: {token: only-for-this-test}' >s.yaml)
revision <<'END'; echo '  secrets: [s.yaml]' >>m.yaml; applies
- file: [/srv/node.conf: {content: x}]
- exec: ["true --token {{ Data.token }}": {refreshonly: true, subscribe: ["file#/srv/node.conf"]}]
END
there /var/lib/ccm/sites
exits 1 grep -rl only-for-this-test /var/lib/ccm || fail "the state has the token"
