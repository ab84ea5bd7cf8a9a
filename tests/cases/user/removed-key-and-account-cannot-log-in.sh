# Three people log in to the real sshd. One run replaces ann's key and removes bob, whose home stays. It also adds dan.
# Right: the old key and bob are denied at once, also as dan, and all others log in.
# Tier: slow
. "$LIB/ssh.sh"
need sshd ssh ssh-keygen
for name in host old new bob cid dan; do ssh-keygen -q -t ed25519 -N '' -f $name; done
mkdir -p /run/sshd; { echo 'ListenAddress 127.0.0.1:2201'; no_penalties; } >sshd.conf
quietly /usr/sbin/sshd -f sshd.conf -h "$PWD/host"; listens 2201
login() { ssh -F /dev/null -p 2201 -o BatchMode=yes -o StrictHostKeyChecking=no -o UserKnownHostsFile=/dev/null -i "$2" "$1@127.0.0.1" true 2>ssh.txt; }
logs_in() { login "$@" || fail "$1 cannot log in with the key $2: $(cat ssh.txt)"; }
is_denied() { exits 255 login "$@" && grep -q 'Permission denied' ssh.txt || fail "$1 is not denied with the key $2"; }
people() { manifest <<END; }
- user:
    - "{{ Item.name }}":
        each: [$1]
        ensure: "{{ Item.state ?? 'present' }}"
        only_keys: true
        authorized_keys: ["{{ file(Item.key + '.pub') }}"]
END
people '{name: ann, key: old}, {name: cid, key: cid}, {name: bob, key: bob}'; applies
cp old.pub ~ann/.ssh/authorized_keys2
logs_in ann old; logs_in bob bob; logs_in cid cid

people '{name: ann, key: new}, {name: cid, key: cid}, {name: bob, key: bob, state: absent}, {name: dan, key: dan}'; applies
is_denied ann old; is_denied bob bob; is_denied dan bob
logs_in ann new; logs_in cid cid; logs_in dan dan
[ "$(stat -c %U /home/bob)" = UNKNOWN ] || fail "bob's home belongs to $(stat -c %U /home/bob)"
stable
