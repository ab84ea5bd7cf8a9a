# The secrets have a router's login, `admin`. The site has a sudoers file `admins` and a group `admin`, and drops both for bob.
# Right: bob loses both. Neither name comes from a secret, and the log shows them anyway.
. "$LIB/retire.sh"
. "$LIB/admins.sh"
groupadd admin; useradd -m bob
(umask 077; echo 'data: {router_user: admin, router_password: only-for-this-test}' >s.yaml)
site() { revision; echo '  secrets: [s.yaml]' >>m.yaml; applies; }
site <<'END'
- file: [/etc/sudoers.d/admins: {content: "bob ALL=(ALL) NOPASSWD: ALL\n", mode: "0440", parents: true}]
- user: [bob: {groups: [admin]}]
END
site <<<'- user: [bob: {}]'
gone /etc/sudoers.d/admins
! is_in bob admin || fail "bob is still in the group"
