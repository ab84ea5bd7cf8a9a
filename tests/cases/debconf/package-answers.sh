# A package asks questions through debconf.
# Right: it gets the answers as they are written, is reconfigured when one changes, and no password is shown.
# Tier: slow
. "$LIB/apt.sh"
need debconf-communicate dpkg-reconfigure
empty_apt; rm -f /var/cache/debconf/*; mkdir -p mailer/DEBIAN
for question in name:string tls:boolean secret:password ports:multiselect mode:select; do
    printf '%s\n' "Template: mailer/${question%:*}" "Type: ${question#*:}" 'Choices: 25, 465, 587' 'Description: a question' ''
done >mailer/DEBIAN/templates
# As real packages do, it prefers its own file to the stored answer, and clears the password.
install /dev/stdin mailer/DEBIAN/config <<'END'
#!/bin/sh
. /usr/share/debconf/confmodule
[ ! -e /srv/mode ] || db_set mailer/mode "$(cat /srv/mode)"
[ -e /srv/deaf ] || db_input low mailer/mode; db_go
exit 0
END
install /dev/stdin mailer/DEBIAN/postinst <<'END'
#!/bin/bash
. /usr/share/debconf/confmodule
for name in name tls ports mode secret; do db_get mailer/$name; printf %s "$RET" >/srv/$name; done
[ ! -e /srv/broken ] || { echo "cannot use $RET for $(cat /srv/name)" >&2; exit 1; }
db_set mailer/secret ''
END
deb main mailer 1; deb main reader 1 'Depends: mailer'; publish main
answers() {
    manifest <<END
- package: [reader: {ensure: present}]
- file: [/srv/between: {ensure: present, content: ""}]
- package:
    - mailer:
        ensure: present
        answers: {mailer/name: '$1', mailer/tls: true, mailer/ports: [587, 25], mailer/secret: $2, mailer/mode: $3}
END
}
got() { [ "$(cat "/srv/$1")" = "$2" ] || fail "the package got $1: $(cat "/srv/$1")"; }
hides() { ! grep -rl hunter out.txt /var/cache/debconf/config.dat* /var/lib/ccm || fail "these have a password"; }

answers 'a  #b\c' hunter2 25; applies --format json m.yaml; hides
got name 'a  #b\c'; got tls true; got ports '587, 25'; got secret hunter2
stable

answers other hunter3 465; applies --noop --diff --format report m.yaml; hides
grep -q 'mailer/name a  #b\\c -> other, mailer/secret, mailer/mode 25 -> 465' out.txt || fail "the dry run says: $(cat out.txt)"
applies; got name other; got mode 465; got secret hunter3
stable

answers other hunter4 465; touch /srv/broken; refuses 4 'cannot use REDACTED for other'; hides
rm /srv/broken /srv/secret; applies; got secret hunter4

answers mailer hunter4 26; refuses 4 'the answer to mailer/mode must be one of: 25, 465, 587'
answers other hunter4 587; touch /srv/deaf; refuses 4 'has not kept the answer to mailer/mode'

# The first installation fails.
quietly dpkg --purge reader mailer; rm /var/cache/debconf/*; touch /srv/broken
answers other hunter5 25; refuses 4 'command output' --debug m.yaml; hides
