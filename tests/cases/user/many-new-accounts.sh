# One run adds many accounts.
# Right: each entry of /home is examined once for its owner, and not again for each later account.
need strace
mkdir /home/first
manifest <<<"- user: ['user{{ Item }}': {each: [$(seq -s, 30)]}]"
ends 0 strace -f -o calls.txt -e trace=%file ccm apply m.yaml
id user30 >/dev/null || fail "an account is missing"
[ "$(grep -c 'first"' calls.txt)" = 1 ] || fail "/home/first is examined $(grep -c 'first"' calls.txt) times"
