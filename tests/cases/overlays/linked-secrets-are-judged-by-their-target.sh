# `secrets` and .env are symlinks: to an encrypted file, to a private file of the site, and to one outside of it.
# Right: the encrypted file travels. A bundle never has the private one, and a link to a file outside discloses nothing.
. "$LIB/overlay.sh"
need age age-keygen
age-keygen -o /etc/choria/ccm/identity 2>/dev/null; mkdir site/stages
echo 'data: {password: correct-horse}' | age -e -i /etc/choria/ccm/identity -o site/stages/live.age; ln -s stages/live.age site/secrets.age
also 'file: [/srv/a: {content: "{{ Data.password }}"}]'; echo '  secrets: [secrets.age]' >>site/manifest.yaml
for road in tarball bundle ssh; do rm -f /srv/a; arrives $road; has_text /srv/a correct-horse; done
(umask 077; echo TOKEN=lantern | tee site/stages/env env >/dev/null); ln -s stages/env site/.env
rm site.ccm; ends 1 send bundle; says 'stages/env is private'; [ ! -e site.ccm ] || fail "a bundle is written"
rm site/stages/env; ln -sf /case/env site/.env; arrives bundle; exits 1 grep -a lantern site.ccm || fail "the bundle has the secret"
