# `fileExists` tests folders that do not travel: an ignored one, directly and through a symlink, and a symlink out of the site.
# Right: `purge` never takes such a folder for an empty source, and a symlink that is copied stays a symlink.
. "$LIB/overlay.sh"
mkdir -p site/overlay/cache /out/cache /elsewhere; echo kept | tee {site/overlay,/out}/cache/file >/dev/null
ln -s cache site/overlay/current; echo cache >site/.ccmignore
for tested in overlay/cache overlay/current; do for road in bundle ssh; do
    copy() { manifest site/manifest.yaml <<<"- file: [$1: {ensure: directory, recurse: true, purge: true, source: \"$2\", control: {if: \"fileExists('$tested')\"}}]"; }
    copy /out overlay; arrives $road; has_text /out/etc/motd hello; has_text /out/cache/file kept; has_modes 755 /out/cache
    copy /out/cache overlay/cache; ends 4 send $road; says 'only a part of overlay/cache was sent'; has_text /out/cache/file kept
done; done
rm site/overlay/current /out/current
manifest site/manifest.yaml <<<"- scaffold: [/out: {source: overlay, purge: true, control: {if: \"fileExists('overlay/cache')\"}}]"
arrives ssh; has_text /out/cache/file kept
ln -s /elsewhere site/overlay/outside; TOP=site/lone.yaml
manifest $TOP <<'END'
- exec: [/bin/true: {control: {if: "false && fileExists('overlay/outside')"}}]
- file: [/out: {ensure: directory, recurse: true, source: overlay}]
END
for road in bundle ssh; do rm -r /out; arrives $road; [ "$(readlink /out/outside)" = /elsewhere ] || fail "$road: no link"; done
