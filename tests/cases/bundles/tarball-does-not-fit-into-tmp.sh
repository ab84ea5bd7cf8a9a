# A board has small RAM disks at /tmp and /run, and room on its card. Its site outgrows /tmp with the last member.
# Right: each form of the site is unpacked where it fits, with its modes and times. Nothing stays behind, also after an error.
# Tier: slow
. "$LIB/packing.sh"
need xz zstd bzip2
mkdir -p site/a/private; echo key >site/a/private/key; chmod 600 site/a/private/key; chmod 700 site/a/private
printf '#!/bin/sh\npwd >/srv/place; stat -c %%Y a/private/key >/srv/time\n' >site/look.sh; chmod +x site/look.sh
touch -d @1000000000 site/a/private/key
yes | head -c 3M >site/zz
manifest site/manifest.yaml <<'END'
- file:
    - /srv/a: {ensure: directory, source: a, recurse: true}
    - /srv/zz: {ensure: present, source: zz}
- exec: [./look.sh: {}]
END
for name in site.{tar,tgz,tar.xz,tar.zst,tar.bz2}; do tar --sort=name -caf $name site; done; packs
ram_disk /tmp size=2m; ram_disk /run size=2m,mode=755
arrives() {
    rm -rf /srv/{a,zz,place}; applies "$@"
    cmp -s site/zz /srv/zz && grep -q ^/var/tmp/ /srv/place || fail "$*: unpacked in $(cat /srv/place)"
    has_modes '755 700 600' /srv/a /srv/a/private{,/key}
    nothing_unpacked
}
for name in site.{tar,tgz,tar.xz,tar.zst,tar.bz2}; do arrives $name; has_text /srv/time 1000000000; done
arrives - < <(cat site.tar)
arrives site.ccm --key key.pub
arrives - --key key.pub < <(cat site.ccm)
TMPDIR=/tmp arrives site.tgz
# The script could not run in this /run.
quietly mount -o remount,size=50m,noexec /run; arrives site.tgz

rm -r /srv/{a,zz}
head -c -4 site.tgz >cut.tgz; refuses 1 truncated cut.tgz
nothing_unpacked; [ ! -e /srv/a ] || fail "a damaged tarball has changed the machine"

# A killed run leaves its files to the next run.
mkdir -p /var/tmp/ccm-unpacked-0123456789abcdef/site
manifest <<<'- file: [/srv/other: {ensure: present}]'; applies; nothing_unpacked
