# A package clears its password. ccm has installed it in a reproducible image, which has no digest of the password.
# Right: the next run says that it assumes the password, and records it. From then on, a new password is noticed.
. "$LIB/debconf.sh"
asks vault password:password
script postinst <<<'db_get vault/password; echo "$RET" >/srv/used; db_set vault/password ""'
offer
answers 'vault/password: first-word'; applies
echo 'vault/password withheld' >/var/lib/ccm/answers/vault
stable
grep -q 'assumes that the given answer is in use' out.txt || fail "no warning: $(cat out.txt)"
stable
[ "$(grep -c assumes out.txt)" = 0 ] || fail "the answer was not recorded"
answers 'vault/password: second-word'; applies
has_text /srv/used second-word
echo 'vault/password withheld' >/var/lib/ccm/answers/vault
answers 'vault/password: ""'; applies
has_text /srv/used ''
