# A mesh without `retire` loses a fact for one run, has an edited block, and cannot write its state.
# Right: the blocks stay, no message names that key, and a converged run does not warn.
. "$LIB/retire.sh"
mkdir -p modules/ops
cat >modules/ops/module.yaml <<'END'
resources:
  - file: {name: /srv/keys, into: block, content: "of ops\n", control: {if: "lookup('facts.plant', '') == 'x'"}}
END
echo 'machines: {gw: {address: 192.0.2.1, modules: [ops]}}' >mesh.yaml
follows() { ends "$1" ccm mesh apply --node gw "${@:2}"; if grep -q '`retire' out.txt; then fail "it names the key: $(grep '`retire' out.txt)"; fi; }

follows 0 --fact plant=x
follows 0; reports WARN 'the fact plant is missing'; quietly grep -q 'of ops' /srv/keys
sed -i 's/of ops/mine/' /srv/keys; follows 0 --fact plant=y; reports WARN 'it was edited'

rm /var/lib/ccm/sites; mount --bind /var/lib/ccm /var/lib/ccm && mount -o remount,ro,bind /var/lib/ccm || exit 77
follows 0 --fact plant=x; reports WARN 'the blocks of the mesh are not recorded'
follows 0 --fact plant=x; if grep -q WARN out.txt; then fail "a converged run warns"; fi
