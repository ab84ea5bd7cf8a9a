# Targets print without end, steer the terminal, speak for others, and ask for what is not theirs.
# Right: each ends with a message, in little memory, and its text stays under its own name.
# Tier: slow
. "$LIB/ssh.sh"
need jq script
export CCM_SSH=$DATA/mock-target
manifest <<<'- file: [/srv/a: {ensure: present, content: a}]'
one_line 1 'the login on the target prints more than 1 MiB' --host banner m.yaml
one_line 1 'nothing was run: \u{1b}[2J' --host stderr m.yaml
one_line 4 'not a ccm message' --host huge m.yaml
one_line 4 'an unexpected message' --host greedy m.yaml
one_line 1 'start script on the target' --host password m.yaml
CCM_NOTICE_AFTER=100ms applies --host silent m.yaml; says 'silent: still waiting for the run'

applies --host terminal --host good m.yaml
exits 1 grep -qP '^good: |[\x00-\x09\x0b-\x1f]' out.txt || fail "it has steered the terminal: $(cat -v out.txt)"
says 'terminal: good: forged'
ccm apply --format json --host json --host good m.yaml >events.txt 2>out.txt || fail "apply exits $?"
[ "$(jq -c 'select(.result == null)' events.txt)" = '{"host":"json","name":"x"}' ] || fail "the events: $(cat events.txt)"
ends 0 prlimit --cpu=60 ccm apply --host addresses m.yaml

# A terminal would break a longer line, and its rest would have no name.
mkdir /dev/pts; mount -t devpts -o newinstance,ptmxmode=666 none /dev/pts; ln -s pts/ptmx /dev/ptmx
ends 0 env COLUMNS=60 script -qec 'ccm apply --host growing --host good m.yaml' /dev/null; says forged
[ "$(wc -L <out.txt)" -lt 60 ] || fail "a line is too long: $(cat out.txt)"

# A diff has no name before it. A status and the table show a target's text too.
ends 0 env COLUMNS=80 TERM=xterm NO_COLOR=1 script -qec 'ccm apply --jobs 1 --host diff --host summary --host status --host good m.yaml' /dev/null
says 'status: \u{1b}[2J'; says 'summary  stable  \u{1b}[2J'
sed -E 's/\x1b\[(K|\?7[lh])//g; s/\r$//; s/\r/\n/g' out.txt >screen.txt
exits 1 grep -qP '[\x00-\x09\x0b-\x1f]' screen.txt || fail "it has steered the terminal: $(cat -v out.txt)"
[ "$(grep -E '^ ?good' screen.txt)" = 'good     stable' ] || fail "it speaks for another machine: $(cat screen.txt)"
[[ $(head -1 screen.txt) == diff:* ]] || fail "the diff has no machine: $(cat screen.txt)"
[[ $(wc -L <screen.txt) -lt 80 && $(wc -l <screen.txt) -lt 30 ]] || fail "too much text: $(cat screen.txt)"

# A target that reads nothing claims to have all of the site.
mkdir site; cp m.yaml site/manifest.yaml; truncate -s 9000000 site/large
CCM_NOTICE_AFTER=100ms applies --host progress site; says 'of 9.0 MB'
exits 1 grep -E 'the site: [1-9][0-9.]* [MG]B' out.txt || fail "more progress than was sent"

# 60 MB without a line end, for a reader that is slow at first.
# shellcheck disable=SC2046
ccm apply --jobs 50 $(printf -- '--host flood%s ' {1..50}) m.yaml > >(sleep 1; wc -c >count.txt) 2>out.txt &
peak=0
while now=$(awk '/^RssAnon/ { print $2 }' /proc/$!/status 2>/dev/null) && [ -n "$now" ]; do peak=$((now > peak ? now : peak)); sleep 0.1; done
wait $! || fail "apply exits $?: $(tail -1 out.txt)"
[ $peak -lt 45000 ] || fail "the sender has needed $peak KiB"
