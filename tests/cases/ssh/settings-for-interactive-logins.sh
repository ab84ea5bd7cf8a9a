# ~/.ssh/config opens tmux at each login, forwards a port that is in use, and more. scp works with all of that.
# Right: ccm reaches the machine too, also through a wrapper, and says why a login fails.
# Tier: slow
. "$LIB/ssh.sh"
target gate 2201; installed; wrapper
printf '  %s\n' 'RequestTTY force' 'RemoteCommand tmux new -A' 'LocalForward 127.0.0.1:2201 127.0.0.1:1' 'ExitOnForwardFailure yes' \
    'PermitLocalCommand yes' 'LocalCommand cat' 'StdinNull yes' 'SessionType none' 'LogLevel QUIET' >>~/.ssh/config
for ssh in ssh ./via 'env ssh' 'ssh -o ForkAfterAuthentication=yes'; do
    ends 0 ccm facts --host gate --ssh "$ssh" host.info.os; says '"linux"'
done
ends 1 ccm facts --host nobody@gate; says 'Permission denied'
