# A site drops its adopted sshd_config. Later it drops a drop-in, in a run whose changes sshd rejects.
# Right: the main file stays, and no run says otherwise. The drop-in is put back, and the next run retires it.
. "$LIB/retire.sh"
. "$LIB/local-sshd.sh"
sshd_service; main=/etc/ssh/sshd_config; cp $main conf
revision "adopt: ['file#$main']" <<<"- file: [$main: {source: conf}]"; applies
revision <<<"$(files a)"
for flag in --noop ''; do
    applies $flag m.yaml; there $main; reports WARN $main stays
    if grep -q retired=true out.txt; then fail "it reports a retirement: $(grep retired=true out.txt)"; fi
done; stable

own=$main.d/10.conf; other=$main.d/20.conf
revision <<<"- file: [$own: {content: \"AuthorizedKeysCommandUser nobody\\n\"}]"; applies
echo 'AuthorizedKeysCommand /bin/true' >$other
revision <<<"$(files a)"; refuses 4 "ccm has put back $own"
rm $other; applies; gone $own

# Without its program, the main file goes.
revision "adopt: ['file#$main']" <<<"- file: [$main: {source: conf}]"; applies
rm /usr/sbin/sshd; revision <<<"$(files a)"; applies; gone $main
