# A builder such as pi-gen runs ccm in a chroot. The manifest keeps a command for the running board, as the manual shows.
# Right: a plain warning names --not-booted. With that flag, `offline` is set, and the command does not reach the build machine.
. "$LIB/slips.sh"
. "$LIB/debian-card.sh"
manifest card/m.yaml <<'EOF'
- hostname: [{pump7: {}}]
- exec:
    - ip address add 192.0.2.7/32 dev lo: {control: {unless: "lookup('facts.offline', false)"}}
EOF
echo '  strict: true' >>card/m.yaml
ends 0 enter ccm apply --noop /m.yaml
grep level=WARN out.txt | grep -q -- --not-booted || fail "no warning names --not-booted"
allows '[chroot-offline]' card/m.yaml; ends 0 enter ccm apply --noop /m.yaml; lacks not-booted
ends 0 enter ccm apply --not-booted /m.yaml
grep -qx pump7 card/etc/hostname || fail "the image has no name"
! ip address | grep -q 192.0.2.7 || fail "the command has changed the build machine"
