# Calls of `ccm ensure exec` share a session, and have a secret in each place of a command.
# Right: no saved event has the secret, and later calls still find each command by its real name.
# Tier: slow
mkdir session; export CCM_SESSION_STORE=$PWD/session
(umask 077; echo 'data: {password: correct-horse, other: correct-mule, backwards: yeknod-tcerroc}' >.hiera); secret='{{ Data.password }}'
saves() {
    ends "$1" ccm ensure exec "${@:2}"
    exits 1 grep -r correct- session || fail "saved by: ${*:2}"
}
# A secret of a template is in no output either.
hides() { saves "$@"; exits 1 grep correct- out.txt || fail "shown by: ${*:2}"; }
hides 0 "echo --token $secret" --logoutput
hides 0 "PASSWORD=$secret true" --provider shell
hides 0 "echo {{ join(reverse(split(Data.backwards, '')), '') }}" --logoutput
hides 4 "/missing/$secret now"
hides 0 guards --command "echo $secret" --exec-if "echo $secret" --exec-unless "false $secret" --undo "echo $secret"
hides 4 prints --command "sh -c 'echo \$A; exit 1'" --environment "A=$secret"
hides 4 checked --command true --check "sh -c 'echo $secret; exit 2'"
saves 0 "login-$secret" --command true --alias "as $secret"
saves 0 'echo correct-horse typed' --if "Data.password == 'correct-horse'"
saves 0 typed --command 'echo correct-horse'
# These two differ only in their secrets.
hides 0 "test $secret = $secret"; hides 4 "test $secret = {{ Data.other }}"
ccm session report >out.txt 2>&1; exits 1 grep correct- out.txt || fail "the report has the secret"

follows() { ccm ensure exec "$1" --command "sh -c 'echo >>$PWD/$1'" "${@:2}" >out.txt 2>&1; }
for name in "echo --token $secret" "login-$secret" "as $secret" "test $secret = $secret"; do
    rm -f after; follows after --require "exec#$name"; [ -e after ] || fail "not met: $name: $(cat out.txt)"
done
follows never --require "exec#test $secret = {{ Data.other }}"; [ ! -e never ] || fail "a failure is met"
follows wild --refresh-only --subscribe 'exec#echo * typed'; [ -e wild ] || fail "no wildcard matches: $(cat out.txt)"
# A call that does not know the secret finds the event too.
rm .hiera after; follows after --refresh-only --subscribe 'exec#echo --token correct-horse'
[ -e after ] || fail "no refresh: $(cat out.txt)"
