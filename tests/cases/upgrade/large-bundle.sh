# The released ccm has bundled 260 MiB, which is more than a download may have.
# Right: this ccm verifies and applies the bundle.
# Tier: system
released=${released:-ccm-released}
need $released
mkdir site; truncate -s 260M site/images; echo end >>site/images
manifest site/manifest.yaml <<<'- file: [/srv/images: {ensure: present, source: images}]'
quietly $released bundle keygen -s key -p key.pub
quietly $released bundle create site -o site.ccm --key key
ends 0 ccm bundle verify site.ccm --key key.pub
applies site.ccm --key key.pub
cmp -s site/images /srv/images || fail "the copy differs"
