# All processes of the released ccm are killed during a command of a trial, and ccm is upgraded.
# Right: this ccm finds the copy of /etc in /run, and takes back what the command has written.
# Tier: system
released=${released:-ccm-released}
need $released systemctl
install "$(command -v $released)" /usr/local/bin/
echo old >/etc/app.conf
manifest <<<'- exec: {name: echo new | tee /etc/app.conf /etc/app.new; touch /run/reached; sleep infinity, provider: shell, undo: "true"}'
export -f within; export PATIENCE
quietly unshare --pid --fork --mount-proc bash -c "$released apply --confirm-within 10m m.yaml & within 60 test -e /run/reached"
has_text /etc/app.conf new
ends 0 ccm undo
has_text /etc/app.conf old
[ ! -e /etc/app.new ] || fail "the new file stays"
