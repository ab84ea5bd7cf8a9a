# Two machines with their own /etc, /home and network run the ssh module of examples/mesh. The account on nas has a past.
# Right: ssh logs in both ways with only the rendered files, and what the account had still works. A machine that loses
# its key, or leaves the record, is refused.
# Evidence: sshd(8), AUTHORIZED_KEYS FILE FORMAT; sshd_config(5), StrictModes
# Tier: slow
. "$LIB/ssh.sh"
need sshd ssh ssh-keygen useradd ip nsenter setpriv
declare -A pids accounts=([laptop]=ann [nas]=ops)
at() { nsenter -m -u -n -t "${pids[$1]}" -w "${@:2}"; }
as_account() { at "$1" setpriv --reuid "${accounts[$1]}" --regid "${accounts[$1]}" --clear-groups --reset-env "${@:2}"; }
# machine NAME: its /etc and /home are below /opt/NAME.
machine() {
    mkdir -p "/opt/$1/home"; cp -a /etc "/opt/$1/"; rm -f "/opt/$1"/etc/ssh/ssh_host_*
    unshare --mount --uts --net sh -ec "hostname $1; mount --bind /opt/$1/etc /etc; mount --bind /opt/$1/home /home
        mount -t tmpfs -o mode=755 none /run; mkdir /run/sshd; touch $1.up; exec sleep 9999" &
    pids[$1]=$!; within 10 test -e "$1.up" || fail "setup: $1 does not start"
    quietly at "$1" useradd -m -p '*' "${accounts[$1]}"
    quietly at "$1" ssh-keygen -qt ed25519 -N '' -f /etc/ssh/ssh_host_ed25519_key
}
new_key() { quietly as_account "$1" ssh-keygen -qt ed25519 -N '' -f "/home/${accounts[$1]}/.ssh/$2"; }
# entry NAME NUMBER [KEY]: its line of the record.
entry() { echo "  $1: {address: 192.0.2.$2, modules: [ssh], account: ${accounts[$1]}, host_key: $(cat "/opt/$1/etc/ssh/ssh_host_ed25519_key.pub"), account_key: ${3:-null}}"; }
# converge CODE MACHINE...
converge() { for name in "${@:2}"; do ends "$1" at "$name" ccm mesh apply --modules /checkout/examples/mesh/modules --detailed-exitcodes; done; }
who() { as_account "$1" ssh -o BatchMode=yes "$2" 'echo $(whoami)@$(hostname)' 2>ssh.txt; }
logs_in() { [ "$(who "$1" "$2")" = "$3" ] || fail "no login from $1 on $2: $(cat ssh.txt)"; }
is_refused() { exits 255 who "$1" "$2" && grep -q "$3" ssh.txt || fail "$1 on $2, not '$3': $(cat ssh.txt)"; }

machine laptop; machine nas
ip link add lan netns "${pids[laptop]}" type veth peer name lan netns "${pids[nas]}" || { echo "needs veth"; exit 77; }
for name in laptop:1 nas:2; do
    printf '%s\n' 'link set lan up' "address add 192.0.2.${name#*:}/24 dev lan" | at "${name%:*}" ip -batch -
    { no_penalties; echo 'UsePAM no'; } >"/opt/${name%:*}/etc/ssh/sshd_config.d/case.conf"
    at "${name%:*}" "$(command -v sshd)" -E "$PWD/${name%:*}.log"
    within 10 grep -q listening "${name%:*}.log" || fail "setup: sshd does not start"
done
ann=/opt/laptop/home/ann/.ssh ops=/opt/nas/home/ops/.ssh
echo 'machines:' >mesh.yaml; { entry laptop 1; entry nas 2; } >>mesh.yaml

# An account without ~/.ssh gets one, in which it can create its key.
converge 2 laptop; new_key laptop id_ed25519; new_key laptop old
printf 'Host rescue\n  HostName 192.0.2.2\n  User ops\n  IdentityFile ~/.ssh/old\n  IdentitiesOnly yes\n' | tee config.before >$ann/config

# On nas, an old key lacks its line break, and sshd rejects the owner and the modes.
as_account nas mkdir -m 777 /home/ops/.ssh; new_key nas id_ed25519
printf %s "$(cat $ann/old.pub)" >$ops/authorized_keys; chmod 666 $ops/authorized_keys; chown 4321 $ops/authorized_keys
is_refused laptop rescue 'Permission denied'

{ echo 'machines:'; entry laptop 1 "$(cat $ann/id_ed25519.pub)"; entry nas 2 "$(cat $ops/id_ed25519.pub)"; } >both.yaml
printf '%s\n' '  printer: {address: 192.0.2.3}' 'routes: {git.example.org: nas}' >>both.yaml
cp both.yaml mesh.yaml; converge 2 laptop nas; converge 0 laptop nas
for name in nas nas.internal git.example.org rescue; do logs_in laptop $name ops@nas; done
logs_in nas laptop ann@laptop
ends 0 as_account laptop ssh -G nas; grep -qx 'stricthostkeychecking true' out.txt || fail "host keys are not checked strictly"
has_modes '700 600 700 600' {$ann,$ops}{,/authorized_keys}
cmp config.before $ann/config || fail "the account's config has changed"
[ "$(grep -c ^from= $ops/authorized_keys)" = 2 ] || fail "not two keys: $(cat $ops/authorized_keys)"

for rest in "$(entry laptop 1)" ''; do
    cp both.yaml mesh.yaml; ends 0 at nas ccm mesh apply --modules /checkout/examples/mesh/modules; logs_in laptop nas ops@nas
    printf '%s\n' 'machines:' "$(entry nas 2)" "$rest" >mesh.yaml; converge 2 nas
    is_refused laptop nas 'Permission denied'
    logs_in laptop rescue ops@nas
done
