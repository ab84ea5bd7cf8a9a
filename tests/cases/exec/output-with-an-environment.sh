# A command with one variable in `environment` prints 2 MB, which nobody sees.
# Right: the variable adds at most 20 instructions for each byte of output.
# Tier: system
. "$LIB/load.sh"
seq -f 'Get:%g http://deb.example.org/debian bookworm/main armhf some-package 1.2.3-4 [123 kB] installing' 20000 >/srv/log
run() {
    echo "- exec: [build: {command: cat /srv/log && touch /srv/done, provider: shell, $1}]" | manifest
    counted ccm apply m.yaml; rm /srv/done || fail "the command has not run"
}
run ''; plain=$count
run 'environment: [DEBIAN_FRONTEND=noninteractive]'
added=$(((count - plain) / $(wc -c </srv/log)))
[ "$added" -le 20 ] || fail "the variable adds $added instructions for each byte"
