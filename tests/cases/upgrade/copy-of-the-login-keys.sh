# All processes of the released ccm are killed during a command that has replaced the keys of root, and ccm is upgraded.
# Right: this ccm finds the keys in the copy of /etc and restores them. Other files of the home stay.
# Tier: system
released=${released:-ccm-released}
need $released systemctl
install "$(command -v $released)" /usr/local/bin/
mkdir -p ~/.ssh; echo old | tee ~/.ssh/{authorized_keys,other} ~/notes >/dev/null
manifest <<<'- exec: {name: echo new >/root/.ssh/authorized_keys; touch /run/reached; sleep infinity, provider: shell, undo: "true"}'
export -f within; export PATIENCE
quietly unshare --pid --fork --mount-proc bash -c "$released apply --confirm-within 10m m.yaml & within 60 test -e /run/reached"
has_text ~/.ssh/authorized_keys new
ends 0 ccm undo
for file in ~/.ssh/{authorized_keys,other} ~/notes; do has_text $file old; done
