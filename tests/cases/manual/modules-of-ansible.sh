# The user follows coming-from.md to replace locale_gen, alternatives, a recursive mode and fail.
# Right: the system's own programs confirm each result, and a second run changes nothing.
# Tier: slow
need locale-gen dpkg-reconfigure update-alternatives
for advice in locales/locales_to_be_generated 'unless: test LINK -ef PATH' 'chmod -Rc' 'unchanged_if: ^$' 'the command `false`'; do
    grep -qF -- "$advice" /checkout/docs/coming-from.md || fail "the page no longer has '$advice'"
done
sed -i 's/^[^#]/# &/' /etc/locale.gen; rm -f /usr/lib/locale/locale-archive
quietly update-alternatives --install /usr/bin/show show /usr/bin/head 20
quietly update-alternatives --install /usr/bin/show show /usr/bin/tail 10
(umask 077; mkdir -p /srv/www/shop; touch /srv/www/shop/index)
manifest <<'END'
- exec:
    - this needs two disks: {command: "false", control: {if: Data.disks < 2}}
    - update-alternatives --set show /usr/bin/tail: {unless: test /usr/bin/show -ef /usr/bin/tail}
    - chmod -Rc u=rwX,go=rX /srv/www: {unchanged_if: ^$}
- package:
    - locales: {answers: {locales/locales_to_be_generated: [de_DE.UTF-8 UTF-8]}}
END
printf '%s\n' '  strict: true' '  fail_on_error: true' 'data: {disks: 1}' >>m.yaml
refuses 4 'this needs two disks failed'; has_modes 700 /srv/www

sed -i 's/disks: 1/disks: 2/' m.yaml; works; stable
has_text <(seq 3 | show -n 1) 3
has_modes '755 755 644' /srv/www{,/shop,/shop/index}
has_text <(env LC_ALL=de_DE.UTF-8 date -d 2024-01-01 +%A) Montag
