# A source has the mode 1700, with which ccm marks a partly sent folder. Another source is the sticky folder of the manifest.
# Right: both are copied. Neither becomes writable for others, and the second is no reason for a newer format.
. "$LIB/overlay.sh"
also "file: [/srv/list: {content: \"{{ len(glob('overlay/.*')) }}\"}]"; cp site/{manifest,lone}.yaml; chmod 1700 site/overlay
for TOP in '' site/lone.yaml; do for road in tarball bundle ssh; do rm -rf /out; arrives $road; has_modes 1700 /out; same_tree; has_text /srv/list 0; done; done
chmod 755 site/overlay; chmod 1777 site; sed -i 's/source: overlay/source: ./; /glob/d' $TOP
for road in bundle ssh; do rm -rf /out; arrives $road; has_modes 755 /out; done
tar xOf site.ccm bundle.index | grep -qx 'ccm bundle 1' || fail "older devices refuse the bundle"
