# The mesh's block is the only way in over ssh, and gw loses that module.
# Right: the retirement of the block fails, and the login stays.
# Tier: slow
. "$LIB/local-sshd.sh"
. "$LIB/mesh-keys.sh"
server; LAPTOP_KEY=$(cut -d' ' -f2 ~/.ssh/id_ed25519.pub); rm ~/.ssh/authorized_keys
applies_roster root '[network, ssh]'; logs_in || fail "setup: no login"
roster root '[network]'; ends 4 ccm mesh apply --node gw
grep -q 'last way in' out.txt || fail "the reason is missing"
logs_in || fail "nobody can log in"
