# The released agent tries a revision that damages a trusted key, and is replaced by this one during the trial.
# Right: this agent knows that the key has worked before. It confirms the trial only once the key is repaired.
# Tier: system
released=${released:-ccm-released}
need $released busybox systemctl
install "$(command -v $released)" /usr/local/bin/
key=/etc/choria/ccm/keys/spare.pub
mkdir -p site www "${key%/*}"
for name in site spare; do quietly $released bundle keygen -s $name.key -p "${key%/*}/$name.pub"; done
cp $key .
manifest site/manifest.yaml <<<"- file: [$key: {ensure: present, content: damaged}]"
quietly $released bundle create site -o www/site.ccm --key site.key
quietly busybox httpd -p 127.0.0.1:8000 -h www; listens 8000
printf 'manifests: [http://127.0.0.1:8000/site.ccm]\nconfirm_within: 1h\n' >/etc/choria/ccm/agent.yaml
is() { ccm history | grep -qE "^1 .* $1 "; }
$released agent 2>old.log & old=$!
within 30 is trial || fail "setup: $(tail -n 2 old.log)"
kill $old; wait $old
ccm agent 2>new.log &
within 60 grep -q 'cannot be confirmed yet.*spare.pub' new.log || fail "no objection: $(tail -n 2 new.log)"
cp spare.pub $key
within 60 is kept || fail "not confirmed: $(tail -n 2 new.log)"
