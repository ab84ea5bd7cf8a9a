# A device has applied a bundle with ccm 0.9.0, which records only the version.
# Right: the record opens and claims no result. It still refuses older bundles, and 0.9.0 still works after a run of this release.
# Tier: system
need ccm-0.9.0
quietly ccm bundle keygen -s key -p key.pub
mkdir site; manifest site/manifest.yaml <<<'- file: [/srv/a: {content: a}]'
for number in 1 2 3; do quietly ccm-0.9.0 bundle create site -o $number.ccm --key key --name gw --counter $number; done
quietly ccm-0.9.0 apply 2.ccm --key key.pub
ends 0 ccm bundle status; has_text out.txt 'gw version 2: unknown'
refuses 1 older 1.ccm --key key.pub
stable 2.ccm --key key.pub
ends 0 ccm bundle status; grep -q '^gw version 2: applied at .*, digest ' out.txt || fail "after a run: $(cat out.txt)"
quietly ccm-0.9.0 apply 3.ccm --key key.pub
ends 0 ccm bundle status; has_text out.txt 'gw version 3: unknown'
