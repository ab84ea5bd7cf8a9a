# `cargo xtask bench --transfers` runs this as a case. /files/old is the last release. README.md has the method.
. "$LIB/ssh.sh"
. "$LIB/nats-server.sh"
need nats
# ratio OWN BASE WHAT MOST
ratio() { awk -v own="$1" -v base="$2" -v what="$3" -v most="$4" 'BEGIN { printf "  %.2f %s (%s and %s; promised: %s)\n", own / base, what, own, base, most; exit !(own > 0 && own / base <= most) }' || missed=1; }

server; head -c 100M /dev/urandom >app
quietly nats --context CCM object add FLEET
# put NAME BYTES: stores the object for a program, in the chunks that this program publishes.
put() {
    quietly command nats --context CCM object put FLEET app -f --name "$1" --chunk-size "$2" --no-progress
    manifest "$1.yaml" <<<"- file: [/srv/app: {ensure: present, source: 'obj://FLEET/$1'}]"
}
put ccm 65536; put old 65536
# measure NAME COMMAND...: the command copies app to /srv/app. Adds its microseconds to NAME.times.
measure() {
    local began=${EPOCHREALTIME/./}
    ends 0 "${@:2}"; echo $((${EPOCHREALTIME/./} - began)) >>"$1.times"
    cmp -s app /srv/app && rm /srv/app || fail "wrong file"
}
fetch() { measure "${1##*/}" "$1" apply "${1##*/}.yaml"; }
median() { sort -n "$1.times" | sed -n 6p; }
for _ in {1..11}; do fetch ccm; fetch /files/old; done
ratio "$(median ccm)" "$(median old)" "times the release's microseconds for an object of 100 MiB" 1.2
head -c 1000 /dev/urandom >app; put ccm 65536; put old 65536; rm ./*.times
for _ in {1..11}; do fetch ccm; fetch /files/old; done
ratio "$(median ccm)" "$(median old)" "times the release's microseconds for an object of 1 KB" 1.2
kill "$server"; wait "$server"

. "$LIB/traffic.sh"
for n in {1..13}; do target "m$n" $((2200 + n)); done
manifest <<<'- file: [/srv/a: {ensure: present, content: one}]'
metered applies --host m11 m.yaml; own=$used
metered ends 0 env -u CCM_BINARIES /files/old apply --host m12 m.yaml
ratio "$own" "$used" "times the release's bytes for a first --host" 1.05

# Each run notes the sender's user time, without that of ssh. The machines share their list of processes.
printf '#!/bin/sh\ncat /proc/$(cat /opt/sender)/stat >>/opt/log/stat\n' | install /dev/stdin /opt/note
manifest <<<'- exec: [/opt/note: {}]'
# upload FLAG...: a first call to these targets. Sets `ticks` to the sender's time.
upload() {
    ends 0 sh -c 'echo $$ >/opt/sender; exec ccm apply --jobs 10 "$@" m.yaml' sh "$@"
    ticks=$(awk 'END { print $14 }' /opt/log/stat)
}
upload --host=m13; one=$ticks
upload --host=m{1..10}
for n in {1..10}; do [ -n "$(copies "m$n")" ] || fail "m$n has got no ccm"; done
ratio "$ticks" "$one" "times the sender's CPU ticks of one upload for ten" 2

. "$LIB/distant-fleet.sh"
follows admin; put ccm 65536; put old 65536; rm ./*.times
for _ in {1..11}; do fetch ccm; fetch /files/old; done
ratio "$(median ccm)" "$(median old)" "times the release's microseconds for that object from a cluster with TLS" 1.2
far 600
for _ in {1..11}; do
    measure far at_board ccm apply ccm.yaml
    measure nats at_board nats --context CCM object get FLEET ccm -O /srv/app --no-progress
done
ratio "$(median far)" "$(median nats)" "times the microseconds of nats for an object of 1 KB, 600 ms away" 1.2
[ -z "${missed:-}" ] || fail "a transfer misses a goal"
