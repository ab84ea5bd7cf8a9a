# Two files need an ssh key with a passphrase. Two more have passphrases of their own.
# Right: each passphrase is asked once, and is not shown. Without a terminal the run fails at once.
# Tier: slow
. "$LIB/repository.sh"
need tmux ssh-keygen
repository; terminals
rm "$CCM_IDENTITY"; ssh-keygen -q -a 1 -t ed25519 -N 'open sesame' -f "$CCM_IDENTITY"
for name in common gate; do echo "data: {key: hunter2-$name}" | age -R "$CCM_IDENTITY.pub" >repo/secrets/$name.age; done
secrets '[secrets/common.age, secrets/gate.age]'
refuses 1 'could not read passphrase' repo/gate.yaml

shows() { tmux capture-pane -p -J >out.txt; [ "$(grep -c "$1" out.txt)" -ge "${2:-1}" ]; }
waits_for() { within 30 shows "$@" || fail "no '$1' in: $(cat out.txt)"; }
start() { tmux new-window "$*; echo ended with \$?; sleep 9999"; }
answer() { waits_for "$2" "${3:-1}"; tmux send-keys "$1" Enter; }
tmux new-session -d -x 200 'sleep 9999'
start ccm apply repo/gate.yaml; answer wrong 'Enter passphrase'; waits_for 'ended with 1'; says common.age
start ccm apply repo/gate.yaml; answer 'open sesame' 'Enter passphrase'; waits_for 'ended with 0'
hides sesame; key_is hunter2-gate

for name in common gate; do
    echo "data: {key: own-$name}" >clear.yaml
    start age -p "$([ $name = gate ] && echo --armor)" -o repo/secrets/$name.age clear.yaml
    answer "sesame $name" 'Enter passphrase'; answer "sesame $name" Confirm; waits_for 'ended with 0'
done
start ccm apply repo/gate.yaml; answer 'sesame common' 'Enter passphrase'; answer 'sesame gate' 'Enter passphrase' 2
waits_for 'ended with 0'; key_is own-gate
