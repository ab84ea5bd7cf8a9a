# Keys as people supply them, for homes as people leave them.
# Right: OpenSSH and Dropbear let the user in, or the resource fails and no working key is lost.
# Evidence: sshd(8), FILES; Dropbear, svr-authpubkey.c
# Tier: slow
need sshd dropbear dropbearkey ssh ssh-keygen useradd
for name in key skel host; do ssh-keygen -q -t ed25519 -N '' -f $name; done
ssh-keygen -q -t rsa -b 2048 -N '' -f rsa; ssh-keygen -q -t ecdsa -N '' -f ecdsa
mkdir -p /run/sshd; dropbearkey -t ed25519 -f bear >/dev/null 2>&1
"$(command -v sshd)" -f /dev/null -h "$PWD/host" -o ListenAddress=127.0.0.1:2222 -E "$PWD/sshd.log"
dropbear -r "$PWD/bear" -p 127.0.0.1:2223
within 5 grep -q listening sshd.log || fail "sshd does not start"
enters() { ssh -q -F /dev/null -i "$2" -p "$3" -o BatchMode=yes -o StrictHostKeyChecking=no -o UserKnownHostsFile=/dev/null "$1@127.0.0.1" true; }
both() { for port in 2222 2223; do enters "$1" "$2" $port || fail "$3: no login with $2 on port $port"; done; }
wants() { echo "- user: [$1: {authorized_keys: [\"{{ file('$2') }}\"], ${3:-}}]" | manifest; }

install -D key.pub /etc/skel/.ssh/authorized_keys2; install skel.pub /etc/skel/.ssh/authorized_keys
{ printf '\xef\xbb\xbf# the team\n\n'; cat rsa.pub; printf 'no-pty,command="true \\"a,b\\"" '; cat ecdsa.pub; } | sed 's/$/\r/' >team
wants ann team; applies; stable
! grep -q 'cut off' out.txt || fail "a whole key is reported as damaged"
for name in rsa ecdsa skel; do both ann $name "a file from Windows"; done

for damage in 'chmod 777 .ssh' 'chown -R root .ssh' 'chown -R daemon .ssh' 'chmod 0 .ssh/authorized_keys'; do
    (cd /home/ann && $damage); applies; both ann rsa "$damage"
done
wants ann team 'uid: 4321'; applies; stable; both ann rsa "a new uid"

chmod 777 /home/ann
exits 4 ccm apply m.yaml >out.txt 2>&1 && grep -q go-w out.txt || fail "an open home is not reported"
chmod 700 /home/ann

head -c 60 key.pub >short; wants ann short 'only_keys: true'
exits 4 ccm apply m.yaml >out.txt 2>&1 || fail "half a key replaces the others"
both ann rsa "half a key"

chown ann /home/ann/.ssh/authorized_keys2; enters ann key 2222 || fail "set-up: authorized_keys2"
wants ann rsa.pub 'only_keys: true'; applies; stable; both ann rsa only_keys
! enters ann key 2222 || fail "only_keys leaves a key in authorized_keys2"

useradd -m bob; wants bob rsa.pub 'locked: false'; applies; both bob rsa "unlocked"
wants bob rsa.pub 'shell: /bin/nosh'; applies
grep -q 'nosh does not exist' out.txt || fail "no warning about the shell"
echo 'AuthorizedKeysFile /etc/keys/%u' >/etc/ssh/sshd_config; wants bob rsa.pub 'shell: /bin/sh'; refuses 4 AuthorizedKeysFile
